-- The accounts in an export, by the rules of docs/guides/accounts.md. The tables of story.sql are
-- made from the messages of servers alone.

CREATE TABLE statements AS
SELECT p, (i->>'sequence')::UBIGINT seq, t, kind, traits, if(kind = 'group', i->>'event',
    coalesce(i->>'$.context.groupId', x->>'group_id', x->>'account_id')) account
FROM messages JOIN (SELECT json->'interaction' i FROM lines) ON m = (i->>'messageId')
WHERE kind = 'group' OR e = 'Account Removed User';

-- A removal without an id ends all earlier memberships. One with an id also wins a tie.
CREATE TABLE periods AS
SELECT account, p, t began, (SELECT min(t) FROM statements WHERE kind = 'track' AND p = joined.p
    AND if(account IS NULL, t > joined.t, account = joined.account AND t >= joined.t)) ended
FROM statements joined WHERE kind = 'group';

CREATE TABLE memberships AS
SELECT account, p, min(began) since FROM periods WHERE ended IS NULL GROUP BY ALL;

-- The customer's only account at the time of each message. No order or matter here names one.
CREATE TABLE only_accounts AS
SELECT p, t, min(account) account FROM messages JOIN periods USING (p)
WHERE began <= t AND (ended IS NULL OR t < ended) GROUP BY ALL HAVING count(DISTINCT account) = 1;

-- The traits of former members remain.
CREATE TABLE account_traits AS
SELECT account, name, arg_max(traits->name, (t, seq)) newest, max(t) stated
FROM (SELECT *, unnest(json_keys(traits)) AS name FROM statements WHERE kind = 'group')
GROUP BY ALL HAVING newest::TEXT != 'null';

CREATE TABLE account_orders AS
SELECT account, currency, count_if(is_order) orders, sum(if(is_order, net, 0)) revenue,
    sum(if(is_order, 0, -net)) refunded
FROM (SELECT p, t, currency, amount net, true is_order FROM orders
    UNION ALL SELECT p, began, currency, -refunded, false FROM refunds WHERE counts)
    JOIN only_accounts USING (p, t)
GROUP BY ALL;

CREATE TABLE account_nps AS
SELECT account, count_if(class = 'promoter') promoters, count_if(class = 'passive') passives,
    count_if(class = 'detractor') detractors,
    ratio(100 * (promoters - detractors), count(*), 10) score
FROM (SELECT p, account, arg_max(class, t) AS class FROM answers JOIN only_accounts USING (p, t)
        WHERE survey = 'nps' GROUP BY ALL)
    JOIN memberships USING (p, account)
GROUP BY account;

CREATE TABLE open_matters AS
SELECT account, p, overdue
FROM (SELECT p, opened t, false overdue FROM cases WHERE is_ticket AND closed IS NULL
    UNION ALL SELECT p, opened, coalesce(due <= clock(), false) FROM matters WHERE closed IS NULL)
    JOIN only_accounts USING (p, t);
