-- The accounts in an export, by the rules of docs/guides/accounts.md. The tables of story.sql are
-- made from the messages of servers alone.

CREATE TABLE statements AS
SELECT p, m, t, kind, traits, if(kind = 'group', i->>'event',
    coalesce(i->>'$.context.groupId', x->>'group_id', x->>'account_id')) account
FROM messages JOIN (SELECT json->'interaction' i FROM lines) ON m = (i->>'messageId')
WHERE kind = 'group' OR e = 'Account Removed User';

-- A removal without an id ends all earlier memberships. One with an id also wins a tie.
CREATE TABLE memberships AS
SELECT account, p, min(t) since FROM statements joined
WHERE kind = 'group' AND NOT EXISTS (FROM statements WHERE kind = 'track' AND p = joined.p
    AND if(account IS NULL, t > joined.t, account = joined.account AND t >= joined.t))
GROUP BY ALL;

-- The traits of former members remain.
CREATE TABLE account_traits AS
SELECT account, name, arg_max(traits->name, (t, m)) newest, max(t) stated
FROM (SELECT *, unnest(json_keys(traits)) AS name FROM statements WHERE kind = 'group')
GROUP BY ALL HAVING newest::TEXT != 'null';

CREATE TABLE account_orders AS
SELECT account, currency, count_if(is_order) orders, sum(if(is_order, net, 0)) revenue,
    sum(if(is_order, 0, -net)) refunded
FROM money JOIN memberships USING (p) GROUP BY ALL;

CREATE TABLE account_nps AS
SELECT account, count_if(class = 'promoter') promoters, count_if(class = 'passive') passives,
    count_if(class = 'detractor') detractors,
    ratio(100 * (promoters - detractors), count(*), 10) score
FROM (SELECT p, arg_max(class, t) AS class FROM answers WHERE survey = 'nps' GROUP BY p)
    JOIN memberships USING (p)
GROUP BY account;

CREATE TABLE open_matters AS
SELECT p, false overdue FROM cases WHERE is_ticket AND closed IS NULL
UNION ALL SELECT p, coalesce(due <= clock(), false) FROM matters WHERE closed IS NULL;
