-- The orders, cases, friction and stages in an export, for the events of stream.py.
-- `p` is a profile id, `t` a time in milliseconds, and `e` the name of an event.

CREATE MACRO hrs(n) AS n::BIGINT * 3600000;
CREATE MACRO day_of(t) AS t // hrs(24);
CREATE MACRO ago(t) AS day_of(clock()) - day_of(t);
CREATE MACRO ms(text) AS epoch_ms(text::TIMESTAMP);
CREATE MACRO iso(t) AS strftime(epoch_ms(t::BIGINT), '%Y-%m-%dT%H:%M:%S.%gZ');
-- A quotient, rounded half away from zero in integers.
CREATE MACRO ratio(num, den, steps) AS sign(num)
    * ((2 * steps * (abs(num) * 1000000)::HUGEINT + den::HUGEINT * 1000000)
        // (2000000 * nullif(den::HUGEINT, 0))) / steps;

CREATE TABLE messages AS
SELECT i->>'profileId' p, ms(i->>'time') t, i->>'type' kind, i->>'channel' channel,
    if(kind = 'track', i->>'event', kind) e, i->'properties' x, i->'traits' traits,
    i->>'identifiers' identifiers, i->>'trust' trust, (x->>'sentiment')::DECIMAL(4, 3) s,
    e NOT IN ('Order Refunded', 'Order Cancelled', 'Live Chat Message Received', 'Ticket Replied',
        'Ticket Solved', 'Survey Sent', 'Promise Made', 'Promise Kept', 'Feedback Addressed',
        'Email Delivered') visit
FROM (SELECT json->'interaction' i FROM lines) WHERE p IS NOT NULL;

CREATE TABLE events AS
SELECT *, {channel: channel, agent: x->>'agent_id', touchpoint: coalesce(x->>'touchpoint', CASE
    WHEN e = 'Product Viewed' THEN 'catalog' WHEN e = 'Product Added' THEN 'cart'
    WHEN e ~ '(Checkout|Coupon).*' THEN 'checkout' WHEN e ~ 'Order.*' THEN 'order'
    WHEN e ~ '(Ticket|Promise).*' THEN 'support' ELSE channel END)} place
FROM messages WHERE kind IN ('track', 'page') AND trust = 'server';

-- Each event with the time of the next one of its name, and that of the next order.
CREATE TABLE steps AS
SELECT *, coalesce(lead(t) OVER (PARTITION BY p, e ORDER BY t), 2 * clock()) again,
    coalesce(min(if(e = 'Order Completed', t, NULL)) OVER (PARTITION BY p ORDER BY t DESC),
        2 * clock()) ordered
FROM events;

CREATE TABLE orders AS
SELECT p, min(t) t, arg_min(place, t) place, min(x->>'currency') currency,
    min(x->>'$.products[0].category') category, min((x->>'revenue')::DECIMAL(12, 2)) amount,
    amount - coalesce(sum((x->>'total')::DECIMAL(12, 2)), 0) net
FROM events WHERE e ~ 'Order.*' GROUP BY p, x->>'order_id' HAVING NOT bool_or(e ~ '.*Cancelled');

CREATE TABLE cases AS
SELECT p, coalesce(x->>'ticket_id', x->>'conversation_id') id, bool_or(e ~ 'Ticket.*') is_ticket,
    min(x->>'topic') topic, min(t) opened, max(t) updated,
    {channel: arg_min(channel, t), agent: arg_max(place.agent, t),
        touchpoint: arg_min(place.touchpoint, t)} place,
    min(t) FILTER (e ~ '.*(Received|Replied)') - opened waited,
    if(arg_max(e, t) ~ '.*(Ended|Solved)', updated, NULL) closed,
    max(t) FILTER (e ~ '.*Reopened') reopened, coalesce(closed, reopened) ended,
    greatest(count(DISTINCT x->>'agent_id') - 1, 0) handovers,
    (first(s ORDER BY abs(s) DESC NULLS LAST, s) + arg_max(s, t)) * 0.5 peak_end
FROM events WHERE e ~ '(Ticket|Live Chat).*' GROUP BY 1, 2;

CREATE TABLE repeats AS
SELECT a.id earlier, b.id later FROM cases a JOIN cases b USING (p, topic)
WHERE b.opened > a.opened AND b.opened <= coalesce(a.closed, a.opened) + hrs(7 * 24);

CREATE TABLE matters AS
SELECT p, min(t) opened, nullif(max(t), opened) closed, arg_min(place, t) place,
    min(ms(x->>'due_at')) due, min(x->>'from') side
FROM events WHERE e ~ '(Promise|Feedback).*' GROUP BY p, x->>'promise_id', x->>'feedback_id';

CREATE TABLE answers AS
SELECT a.p, t, c.id case_id, coalesce(x->>'survey', 'review') survey,
    {channel: channel, agent: c.place.agent, touchpoint: a.place.touchpoint} place,
    coalesce(x->>'score', x->>'rating')::INT score, coalesce(x->>'scale', '1-5') scale,
    split_part(scale, '-', 1)::INT low, split_part(scale, '-', 2)::INT high,
    CASE survey WHEN 'nps' THEN if(score >= 9, 'promoter', if(score <= 6, 'detractor', 'passive'))
        WHEN 'ces' THEN if(score >= 5, 'easy', if(score <= 3, 'difficult', 'neutral'))
        ELSE if(score >= high - 1, 'satisfied', if(score <= low + 1, 'dissatisfied', 'neutral'))
    END AS class, survey = 'csat' AND class = 'dissatisfied' is_low
FROM events a LEFT JOIN cases c ON c.id = (x->>'conversation_id')
WHERE e IN ('Survey Answered', 'Product Reviewed') AND score BETWEEN low AND high;

CREATE TABLE frictions AS
SELECT p, t, place, 5 points FROM events WHERE e IN ('Application Crashed', 'Order Refunded')
UNION ALL SELECT p, t, place, 2 FROM events WHERE e = 'Coupon Denied'
UNION ALL SELECT p, t, place, 1 FROM events WHERE (x->>'load_ms')::INT > 3000
UNION ALL SELECT p, t, place, 10 FROM events WHERE s <= -0.5
UNION ALL SELECT p, t, events.place, 15 FROM events JOIN answers USING (p, t) WHERE is_low
UNION ALL SELECT p, t, place, 10 FROM steps
    WHERE e = 'Checkout Step Viewed' AND least(again, ordered, clock()) > t + hrs(24)
UNION ALL SELECT p, opened, place, 15 FROM cases WHERE id IN (SELECT later FROM repeats)
UNION ALL SELECT p, reopened, place, 15 FROM cases WHERE reopened IS NOT NULL
UNION ALL SELECT p, opened + hrs(2), place, 10 FROM cases WHERE waited > hrs(2)
UNION ALL SELECT p, opened, place, 5 FROM cases WHERE handovers = 1
UNION ALL SELECT p, due, place, 20 FROM matters WHERE due < coalesce(closed, clock());

CREATE TABLE bad AS
WITH talks AS (FROM cases WHERE peak_end <= -0.4),
    explained AS (SELECT p, ago(unnest([opened, updated])) d FROM talks
        UNION SELECT p, ago(t) FROM answers WHERE is_low)
SELECT p, ago(updated) d FROM talks
UNION ALL SELECT p, ago(t) FROM answers ANTI JOIN talks ON id = case_id WHERE is_low
UNION ALL (SELECT p, ago(t) FROM frictions GROUP BY ALL HAVING sum(points) >= 15
    EXCEPT FROM explained);

CREATE TABLE stages AS
WITH instants AS (SELECT DISTINCT p,
        unnest([t, hrs(24) * (day_of(t) + 30), hrs(24) * (day_of(t) + 365)]) u FROM messages),
    counts AS (SELECT i.p, u,
        count(*) FILTER (e = 'Invite Sent' AND day_of(u) - day_of(t) < 365) invited,
        count(*) FILTER (e = 'Order Completed' AND day_of(u) - day_of(t) < 30) bought,
        count(*) FILTER (e = 'Product Viewed' AND day_of(u) - day_of(t) < 30) viewed
        FROM instants i LEFT JOIN events ON events.p = i.p AND t <= u
        WHERE u <= clock() GROUP BY 1, 2),
    staged AS (SELECT p, u, CASE
        WHEN invited > 0 OR (SELECT arg_max(score, t) FROM answers
            WHERE p = c.p AND t <= u AND survey = 'nps') >= 9 THEN 'advocacy'
        WHEN EXISTS (FROM cases WHERE p = c.p AND is_ticket AND opened <= u
            AND coalesce(closed > u, true)) THEN 'support'
        WHEN (SELECT count(*) FROM orders WHERE p = c.p AND t <= u) >= 2 THEN 'retention'
        WHEN bought = 1 THEN 'purchase' WHEN viewed >= 3 THEN 'consideration' ELSE 'awareness'
        END stage FROM counts c)
SELECT p, u t, stage, lag(stage) OVER (PARTITION BY p ORDER BY u) previous FROM staged
QUALIFY stage IS DISTINCT FROM previous;
