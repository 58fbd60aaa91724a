//! Fictional customers for the judged test set, from a seed.

use acquaint_profile::{IdentifierId, ProfileId, Timestamp, WorkspaceId};
use acquaint_search::{Named, ProfileDocument};

const FIRST_NAMES: [&str; 60] = [
    "Abigail",
    "Albert",
    "Alexander",
    "Amanda",
    "Andrew",
    "Anna",
    "Anthony",
    "Barbara",
    "Benjamin",
    "Carla",
    "Catherine",
    "Charles",
    "Christopher",
    "Clara",
    "Daniel",
    "David",
    "Deborah",
    "Dorothy",
    "Edward",
    "Elena",
    "Elizabeth",
    "Emma",
    "Felix",
    "Francisco",
    "Frederick",
    "Gabriel",
    "Greta",
    "Hannah",
    "Henry",
    "Ida",
    "Isabella",
    "Jacob",
    "James",
    "Jennifer",
    "Johanna",
    "Jonathan",
    "Joseph",
    "Katherine",
    "Leonard",
    "Lucas",
    "Margaret",
    "Martin",
    "Matthew",
    "Michael",
    "Nicholas",
    "Nora",
    "Oscar",
    "Patricia",
    "Paula",
    "Peter",
    "Rebecca",
    "Richard",
    "Robert",
    "Samantha",
    "Samuel",
    "Susan",
    "Theodore",
    "Thomas",
    "Victoria",
    "William",
];
const LAST_STARTS: [&str; 30] = [
    "Al", "Bar", "Ber", "Brand", "Cor", "Dal", "Dom", "Eber", "Fal", "Fer", "Gal", "Grün", "Hart",
    "Hol", "Jan", "Kal", "Kow", "Lam", "Lind", "Mar", "Mol", "Nor", "Ost", "Pal", "Ros", "Sand",
    "Tor", "Val", "Wal", "Zim",
];
const LAST_MIDDLES: [&str; 20] = [
    "a", "be", "co", "de", "e", "fi", "ga", "he", "i", "ka", "lo", "ma", "ne", "o", "pe", "ri",
    "sa", "ti", "u", "vi",
];
const LAST_ENDS: [&str; 30] = [
    "ard", "berg", "czyk", "dottir", "ensen", "feld", "gaard", "hauser", "inski", "kamp", "ler",
    "lund", "mann", "mark", "nelli", "ohm", "padre", "quist", "rand", "rova", "sen", "stein",
    "stra", "tini", "tsson", "vall", "velt", "wick", "worth", "zoni",
];
const CITIES: [&str; 24] = [
    "Amsterdam",
    "Barcelona",
    "Berlin",
    "Bologna",
    "Bordeaux",
    "Bristol",
    "Copenhagen",
    "Dresden",
    "Edinburgh",
    "Göteborg",
    "Hamburg",
    "Helsinki",
    "Kraków",
    "Leipzig",
    "Lisbon",
    "Liverpool",
    "Marseille",
    "München",
    "Rotterdam",
    "Salzburg",
    "Stockholm",
    "Valencia",
    "Warszawa",
    "Zürich",
];
const STREETS: [&str; 30] = [
    "Acacia Avenue",
    "Bahnhofstraße",
    "Bridge Street",
    "Castle Road",
    "Chestnut Lane",
    "Church Street",
    "Dorfplatz",
    "Eichenweg",
    "Forest Drive",
    "Gartenweg",
    "Harbour Street",
    "Hauptstraße",
    "High Street",
    "Hill Road",
    "Kirchgasse",
    "Lindenallee",
    "Market Square",
    "Meadow Lane",
    "Mill Road",
    "Mühlenweg",
    "Orchard Close",
    "Park Avenue",
    "River Walk",
    "Rosenweg",
    "School Lane",
    "Seestraße",
    "Station Road",
    "Sunset Boulevard",
    "Victoria Terrace",
    "Waldstraße",
];
const COLOURS: [&str; 12] = [
    "amber", "black", "blue", "copper", "green", "grey", "orange", "purple", "red", "silver",
    "white", "yellow",
];
const PRODUCTS: [&str; 24] = [
    "backpack",
    "blender",
    "bookshelf",
    "camera",
    "carpet",
    "drill",
    "espresso machine",
    "headphones",
    "jacket",
    "kettle",
    "keyboard",
    "lamp",
    "mattress",
    "microscope",
    "printer",
    "saddle",
    "scooter",
    "sofa",
    "suitcase",
    "telescope",
    "tent",
    "toaster",
    "umbrella",
    "violin",
];
const PROBLEMS: [(&str, &str); 16] = [
    ("arrived with a scratch", "scratch"),
    ("makes a rattling noise", "rattling"),
    ("does not switch on", "switch"),
    ("came without its charger", "charger"),
    ("leaks at the bottom", "leaks"),
    ("smells of smoke", "smoke"),
    ("has a broken hinge", "hinge"),
    ("was delivered to my neighbour", "neighbour"),
    ("is missing two screws", "screws"),
    ("overheats after ten minutes", "overheats"),
    ("has the wrong size", "size"),
    ("lost its handle", "handle"),
    ("was charged twice on my card", "twice"),
    ("does not fit through the door", "door"),
    ("came with a torn label", "label"),
    ("flickers in the evening", "flickers"),
];
/// Names in other scripts: the name as the customer writes it, and as an employee types it.
const FIRST_IN_SCRIPT: [(&str, &str); 16] = [
    ("Дмитрий", "Dmitri"),
    ("Наталья", "Natalia"),
    ("Юрий", "Yuri"),
    ("Екатерина", "Ekaterina"),
    ("Γιώργος", "Giorgos"),
    ("Ελένη", "Eleni"),
    ("Νίκος", "Nikos"),
    ("Σοφία", "Sofia"),
    ("伟", "Wei"),
    ("芳", "Fang"),
    ("ひろし", "Hiroshi"),
    ("ゆみ", "Yumi"),
    ("محمد", "Mohammed"),
    ("سمير", "Samir"),
    ("민수", "Minsu"),
    ("지우", "Jiu"),
];
const LAST_IN_SCRIPT: [(&str, &str); 16] = [
    ("Чайковский", "Tchaikovsky"),
    ("Щербакова", "Shcherbakova"),
    ("Волков", "Volkov"),
    ("Кузнецова", "Kuznetsova"),
    ("Παπαδόπουλος", "Papadopoulos"),
    ("Νικολάου", "Nikolaou"),
    ("Γεωργίου", "Georgiou"),
    ("Ιωάννου", "Ioannou"),
    ("王", "Wang"),
    ("张", "Zhang"),
    ("たなか", "Tanaka"),
    ("さとう", "Sato"),
    ("منصور", "Mansour"),
    ("حداد", "Haddad"),
    ("박", "Park"),
    ("최", "Choi"),
];

/// Random numbers from a seed (SplitMix64).
pub(crate) struct Dice(pub(crate) u64);

impl Dice {
    pub(crate) fn below(&mut self, end: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = self.0;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((mixed ^ (mixed >> 31)) % end as u64) as usize
    }

    pub(crate) fn pick<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())]
    }
}

/// A customer, with what an employee can remember.
#[derive(Clone, Debug)]
pub(crate) struct Customer {
    pub(crate) id: ProfileId,
    /// The first and the last name as they are typed.
    pub(crate) first: String,
    pub(crate) last: String,
    /// The same names in the script of the customer, if it is not Latin.
    pub(crate) in_script: Option<(&'static str, &'static str)>,
    pub(crate) email: String,
    pub(crate) phone: String,
    pub(crate) street: String,
    pub(crate) city: &'static str,
    pub(crate) colour: &'static str,
    pub(crate) product: &'static str,
    pub(crate) problem: (&'static str, &'static str),
    last_seen: i64,
}

/// The workspace of all customers.
pub(crate) const WORKSPACE: WorkspaceId = WorkspaceId(7);
/// The time of the searches.
pub(crate) const NOW: Timestamp = Timestamp(1_790_000_000_000);

impl Customer {
    pub(crate) fn new(number: usize, seed: u64) -> Self {
        let mut dice = Dice(seed.wrapping_mul(1_000_003) ^ (number as u64) << 20);
        let is_in_script = dice.below(12) == 0;
        let (first, last) = (dice.pick(&FIRST_IN_SCRIPT), dice.pick(&LAST_IN_SCRIPT));
        let [start, middle, end] =
            [&LAST_STARTS[..], &LAST_MIDDLES, &LAST_ENDS].map(|s| dice.pick(s));
        let (first, last, in_script) = match is_in_script {
            true => (first.1.to_owned(), last.1.to_owned(), Some((first.0, last.0))),
            false => (dice.pick(&FIRST_NAMES).to_owned(), format!("{start}{middle}{end}"), None),
        };
        let mut id = [0; 16];
        id[..8].copy_from_slice(&(dice.below(usize::MAX) as u64).to_be_bytes());
        id[8..].copy_from_slice(&(number as u64).to_be_bytes());
        let account: String = last.to_lowercase().replace('ü', "ue");
        Self {
            id: ProfileId(IdentifierId(id)),
            email: format!("{}.{account}{}@example.com", first.to_lowercase(), dice.below(90) + 10),
            phone: format!("+49{}", 1_500_000_000 + dice.below(290_000_000)),
            street: format!("{} {}", dice.pick(&STREETS), dice.below(200) + 1),
            city: dice.pick(&CITIES),
            colour: dice.pick(&COLOURS),
            product: dice.pick(&PRODUCTS),
            problem: dice.pick(&PROBLEMS),
            last_seen: NOW.0 - dice.below(700) as i64 * 86_400_000,
            first,
            last,
            in_script,
        }
    }

    pub(crate) fn document(&self) -> ProfileDocument {
        let mut document = ProfileDocument::new(WORKSPACE, self.id);
        document.names.push(match self.in_script {
            // Chinese, Japanese and Korean names have no space, and begin with the last name.
            Some((first, last)) if last.chars().all(|c| c >= '\u{3000}') => {
                format!("{last}{first}")
            }
            Some((first, last)) => format!("{first} {last}"),
            None => format!("{} {}", self.first, self.last),
        });
        document.identifiers =
            vec![Named::new("email", &self.email), Named::new("phone", &self.phone)];
        document.traits = vec![
            Named::new("address.street", &self.street),
            Named::new("address.city", self.city),
            Named::new("plan", ["free", "plus", "pro"][self.street.len() % 3]),
        ];
        let text = format!("Hello, my {} {} {}.", self.colour, self.product, self.problem.0);
        document.texts.push(Named::new("Chat Message", text));
        document.events = vec!["Chat Message".to_owned(), "Order Completed".to_owned()];
        document.channels = vec!["chat".to_owned(), "web".to_owned()];
        document.last_seen = Some(Timestamp(self.last_seen));
        document.first_seen = Some(Timestamp(self.last_seen - 86_400_000));
        document.interactions = 2;
        document.orders = 1;
        document.revenue = 25_000_000;
        document
    }
}

/// The customers with the numbers from 0 on.
pub(crate) fn population(count: usize, seed: u64) -> Vec<Customer> {
    (0..count).map(|number| Customer::new(number, seed)).collect()
}
