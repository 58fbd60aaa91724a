//! The frozen bytes of the rows and commands of layouts.

use acquaint_storage::GroupId;
use acquaint_storage::command::RegistryCommand;
use acquaint_storage::row::{FeedSpan, Hosts, LayoutPlanRow, LayoutRow, SettingRow, SiteRow};

use crate::frozen::{check, check_file};

#[test]
fn layouts_are_frozen() {
    let hosts = Hosts { voters: [1, 7, 300].into(), learners: [9].into() };
    let groups = [GroupId::Registry, GroupId::Identity(1), GroupId::Anchors(2)];
    let groups = groups.map(|group| (group, hosts.clone())).into();
    let layout = LayoutRow { version: 4, replicas: 3, bytes_per_second_max: 1 << 20, groups };
    let site = SiteRow { zone: "eu-1a".into(), capacity_bytes: 1 << 40, is_read_replica: true };
    let plan = LayoutPlanRow { layout: layout.clone(), sites: [(9, site.clone())].into() };
    check(&[("span", FeedSpan { after: 5, through: 300 })]);
    let settings = [
        ("layout", SettingRow::Layout(layout.clone())),
        ("plan", SettingRow::LayoutPlan(plan.clone())),
        ("site", SettingRow::Site(site.clone())),
    ];
    check_file("SettingRow.v1.layout.txt", &settings);
    let commands = [
        ("set", RegistryCommand::SetLayout(layout)),
        ("plan", RegistryCommand::PlanLayout(plan)),
        ("site", RegistryCommand::SetSite { node: 9, site }),
    ];
    check_file("RegistryCommand.v1.layout.txt", &commands);
}
