-- The orders, cases, friction and stages in an export, for the events of stream.py. The rules are
-- those of docs/reference/story.md and measures.md.
-- `p` is a profile id, `m` a message id, `t` a time in milliseconds, and `e` the name of an event.

CREATE MACRO hrs(n) AS n::BIGINT * 3600000;
CREATE MACRO days(n) AS n::BIGINT * 86400000;
CREATE MACRO date_of(t) AS make_timestamptz(t::BIGINT * 1000)::DATE;
CREATE MACRO start_of(d) AS epoch_ms(d::TIMESTAMPTZ);
CREATE MACRO ago(t) AS today() - date_of(t);
CREATE MACRO ms(text) AS epoch_ms(text::TIMESTAMPTZ);
CREATE MACRO iso(t) AS strftime(epoch_ms(t::BIGINT), '%Y-%m-%dT%H:%M:%S.%gZ');
-- A quotient, rounded half away from zero in integers.
CREATE MACRO ratio(num, den, steps) AS sign(num)
    * ((2 * steps * (abs(num) * 1000000)::HUGEINT + den::HUGEINT * 1000000)
        // (2000000 * nullif(den::HUGEINT, 0))) / steps;

CREATE TABLE messages AS
SELECT i->>'profileId' p, i->>'messageId' m, ms(i->>'time') t, i->>'type' kind,
    i->>'channel' channel, if(kind = 'track', i->>'event', kind) e, i->'properties' x,
    i->'traits' traits, i->>'identifiers' identifiers, i->>'trust' trust,
    (x->>'sentiment')::DECIMAL(4, 3) s, coalesce(x->>'revenue', x->>'total')::DECIMAL(12, 2) amount,
    coalesce(x->>'ticket_id', x->>'conversation_id') case_id,
    coalesce(x->>'from', if(e ~ '.*(Received|Replied|Solved)', 'agent', 'customer')) side,
    e IN ('Order Refunded', 'Credit Note Issued') OR coalesce(amount < 0, false) is_refund,
    e IN ('Order Completed', 'Invoice Paid', 'Subscription Renewed') AND NOT is_refund places,
    CASE WHEN kind IN ('identify', 'group') THEN trust = 'public'
        WHEN e ~ 'Order.*' THEN e = 'Order Completed' AND NOT is_refund
        ELSE side NOT IN ('agent', 'bot') AND e NOT IN ('Survey Sent', 'Promise Made',
            'Promise Kept', 'Feedback Addressed', 'Email Delivered', 'Credit Note Issued',
            'Invoice Issued', 'Invoice Paid', 'Subscription Renewed', 'Trial Ended') END visit
FROM (SELECT json->'interaction' i FROM lines) WHERE p IS NOT NULL;

CREATE TABLE events AS
SELECT *, {channel: channel, agent: x->>'agent_id',
        touchpoint: coalesce(x->>'touchpoint', touchpoint, channel)} place,
    side = 'customer' AND (x->>'emotion') IN ('angry', 'disappointed') is_negative,
    e = 'Complaint Filed' OR (e ~ '.*(Opened|Given)' AND (x->>'type') = 'complaint') is_complaint
FROM messages LEFT JOIN touchpoints
    ON event = if(is_refund, 'Order Refunded', if(places, 'Order Completed', e))
WHERE kind IN ('track', 'page') AND (trust = 'server' OR e != 'Order Completed');

-- The messages about orders. Of those with an effect, the latest decides, and then the highest.
CREATE TABLE entries AS
SELECT *, coalesce(x->>'order_id', x->>'invoice_id', x->>'subscription_id', m) id,
    CASE WHEN e = 'Order Cancelled' OR (x->>'status') = 'voided' THEN 'cancelled'
        WHEN e ~ 'Order (Pending|Failed)' OR (x->>'status') ~ 'pending|unavailable' THEN 'unpaid'
        WHEN places OR e ~ 'Order (Paid|Shipped|Delivered)' THEN 'counts'
    END::ENUM('unpaid', 'counts', 'cancelled') effect
FROM events WHERE e ~ 'Order.*' OR is_refund OR places;

-- Each entry with the time of its payment: the first one under its id, or a renewal.
CREATE TABLE ledger AS
WITH RECURSIVE payments AS (SELECT p, id, min(t) placed FROM entries WHERE places GROUP BY ALL
    UNION SELECT p, id, min(t) FROM payments JOIN entries USING (p, id) WHERE places AND CASE
        WHEN e = 'Subscription Renewed' OR (x->>'subscription_id') IS NOT NULL
            THEN t - placed >= days(6)
        WHEN e = 'Order Completed' THEN t - placed BETWEEN days(27) AND days(32) END GROUP BY ALL)
SELECT *, (SELECT max(placed) FROM payments WHERE p = n.p AND id = n.id AND placed <= t) placed
FROM entries n;

CREATE TABLE placements AS
SELECT p, id, placed t, arg_min(place, t) place, min(x->>'currency') currency,
    min(x->>'$.products[0].category') category, arg_max(amount, t) FILTER (NOT is_refund) amount,
    arg_max(effect, (ledger.t, effect)) = 'counts' counts
FROM ledger WHERE placed IS NOT NULL GROUP BY p, id, placed;

-- A further message about the same payment is no touch.
DELETE FROM events WHERE places AND (p, t) NOT IN (SELECT (p, t) FROM placements);

CREATE TABLE orders AS FROM placements WHERE counts;

CREATE TABLE refunds AS
SELECT r.p, r.t, r.place, x->>'currency' currency, coalesce(counts, true) counts,
    coalesce(placed, min(r.t) OVER of_order) began,
    least(abs(r.amount), o.amount + abs(r.amount) - sum(abs(r.amount)) OVER of_order) refunded
FROM ledger r LEFT JOIN placements o ON (o.p, o.id, o.t) = (r.p, r.id, placed)
WHERE is_refund WINDOW of_order AS (PARTITION BY r.p, r.id, placed ORDER BY r.t)
QUALIFY refunded > 0 AND (o.counts IS NOT false OR row_number() OVER of_order = 1);

CREATE TABLE money AS
SELECT p, t, place, currency, amount net, true is_order FROM orders
UNION ALL SELECT p, t, place, currency, -refunded, false FROM refunds WHERE counts;

CREATE TABLE replies AS
SELECT p, case_id id, t FROM events
WHERE e ~ '(Ticket|Live Chat).*' AND side = 'agent' AND (x->>'internal') IS NULL;

CREATE TABLE requests AS
SELECT p, case_id id, t asked,
    (SELECT min(t) FROM replies WHERE p = a.p AND id = a.case_id AND t >= a.t) answered
FROM events a
WHERE e IN ('Live Chat Message Sent', 'Ticket Opened', 'Ticket Replied') AND side = 'customer';

CREATE TABLE cases AS
SELECT p, case_id id, bool_or(e ~ 'Ticket.*') is_ticket, min(x->>'topic') topic,
    min(x->>'order_id') reference, min(t) opened, max(t) updated,
    {channel: arg_min(channel, t), agent: arg_max(place.agent, t),
        touchpoint: arg_min(place.touchpoint, t)} place,
    min(t) FILTER (side = 'agent' AND (x->>'internal') IS NULL) replied,
    (p, case_id) IN (SELECT (p, id) FROM requests WHERE answered IS NULL) waiting,
    coalesce(replied, clock()) - opened > hrs(2) late,
    coalesce(replied, if(late, hrs(clock() // hrs(1) + 1), NULL)) - opened waited,
    if(arg_max(e, t) ~ '.*(Ended|Solved)', updated, NULL) closed,
    min(t) FILTER (e ~ '.*Solved') solved,
    max(t) FILTER (e ~ '.*Reopened') reopened, coalesce(closed, reopened) ended,
    bool_or(side = 'bot') has_bot,
    greatest(count(DISTINCT x->>'agent_id') + has_bot::INT - 1, 0) handovers,
    first(s ORDER BY abs(s) DESC NULLS LAST, s) peak, (peak + arg_max(s, t)) * 0.5 peak_end,
    coalesce(peak >= 0.5 AND arg_max(s, t) > 0, false) friendly
FROM events WHERE e ~ '(Ticket|Live Chat).*' GROUP BY 1, 2;

CREATE TABLE repeats AS
SELECT a.id earlier, b.id later FROM cases a JOIN cases b USING (p)
WHERE (a.topic = b.topic OR a.reference = b.reference) AND NOT b.friendly
    AND b.opened > a.opened AND b.opened <= coalesce(a.closed, a.opened) + days(7);

CREATE TABLE matters AS
SELECT p, min(t) opened, nullif(max(t), opened) closed, arg_min(place, t) place,
    min(ms(x->>'due_at')) due, min(x->>'from') side
FROM events WHERE e ~ '(Promise|Feedback).*' GROUP BY p, x->>'promise_id', x->>'feedback_id';

-- All answers, also those without a valid score, each with the time at which it was replaced.
CREATE TABLE versions AS
WITH given AS (SELECT *, coalesce(x->>'survey', 'review') survey,
        coalesce(x->>'score', x->>'rating')::INT score, coalesce(x->>'scale', '1-5') scale,
        split_part(scale, '-', 1)::INT low, split_part(scale, '-', 2)::INT high,
        score BETWEEN low AND high is_valid,
        coalesce(case_id, x->>'order_id', x->>'product_id', x->>'response_id') about,
        (SELECT max(t) FROM events WHERE p = a.p AND e = 'Survey Sent' AND t <= a.t
            AND (x->>'survey') = (a.x->>'survey')) asked
        FROM events a WHERE e IN ('Survey Answered', 'Product Reviewed')),
    dropped AS (SELECT if(a.is_valid AND NOT b.is_valid, b.m, a.m) m, b.t
        FROM given a JOIN given b USING (p, survey)
        WHERE a.t < b.t AND a.about IS NOT DISTINCT FROM b.about AND (a.about IS NOT NULL
            OR (a.place.touchpoint = b.place.touchpoint AND a.asked IS NOT DISTINCT FROM b.asked
                AND b.t - a.t <= if(a.t - a.asked <= days(30), days(30), hrs(1)))))
SELECT *, (SELECT min(t) FROM dropped WHERE m = given.m) replaced,
    CASE survey WHEN 'nps' THEN if(score >= 9, 'promoter', if(score <= 6, 'detractor', 'passive'))
        WHEN 'ces' THEN if(score >= 5, 'easy', if(score <= 3, 'difficult', 'neutral'))
        ELSE if(score >= high - 1, 'satisfied', if(score <= low + 1, 'dissatisfied', 'neutral'))
    END AS class
FROM given;

CREATE TABLE responses AS FROM versions WHERE replaced IS NULL;

DELETE FROM events
WHERE e IN ('Survey Answered', 'Product Reviewed') AND m NOT IN (SELECT m FROM responses);

CREATE TABLE answers AS
SELECT a.p, m, t, case_id, survey, score, scale, high, class,
    {channel: channel, agent: c.place.agent, touchpoint: a.place.touchpoint} place
FROM responses a LEFT JOIN cases c ON c.id = case_id WHERE is_valid;

-- The unanswered surveys are a stack. A survey is answered once the stack is lower than with it.
CREATE TABLE surveys AS
WITH moves AS (SELECT p, t, place, x->>'survey' survey, 1 step FROM events WHERE e = 'Survey Sent'
        UNION ALL SELECT p, t, place, survey, -1 FROM responses),
    stack AS (SELECT *, sum(step) OVER (PARTITION BY p, survey ORDER BY t) height FROM moves)
SELECT *, min(height) OVER (PARTITION BY p, survey ORDER BY t DESC) < height answered
FROM stack QUALIFY step = 1;

-- Each event with the time of the next one of its name, of the next order that counts, and of the
-- next placed one.
CREATE TABLE steps AS
SELECT *, coalesce(lead(t) OVER (PARTITION BY p, e ORDER BY t), 2 * clock()) again,
    coalesce((SELECT min(t) FROM orders WHERE p = n.p AND t >= n.t), 2 * clock()) bought,
    coalesce(min(t) FILTER (places AND e = 'Order Completed') OVER (PARTITION BY p ORDER BY t DESC),
        2 * clock()) ordered
FROM events n;

CREATE TABLE frictions AS
SELECT p, t, place, case_id, 5 points FROM events WHERE e ~ '.*(Crashed|Failed)'
UNION ALL SELECT p, t, place, NULL, 5 FROM refunds
UNION ALL SELECT p, t, place, NULL, 2 FROM events WHERE e = 'Coupon Denied'
UNION ALL SELECT p, t, place, NULL, 1 FROM events WHERE (x->>'load_ms')::INT > 3000
UNION ALL SELECT p, t, place, case_id, 10 FROM events WHERE s <= -0.5 OR is_negative
UNION ALL SELECT p, t, place, case_id, 15 FROM events WHERE is_complaint
    OR m IN (SELECT m FROM answers WHERE survey = 'csat' AND class = 'dissatisfied')
UNION ALL SELECT p, t, place, NULL, 10 FROM steps
    WHERE e = 'Checkout Step Viewed' AND least(again, ordered, clock()) > t + hrs(24)
UNION ALL SELECT p, opened, place, id, 15 FROM cases WHERE id IN (SELECT later FROM repeats)
UNION ALL SELECT p, reopened, place, id, 15 FROM cases WHERE reopened IS NOT NULL
UNION ALL SELECT p, min(asked) + hrs(2), any_value(place), id, 10
    FROM requests JOIN cases USING (p, id) WHERE coalesce(answered, clock()) - asked > hrs(2)
    GROUP BY p, id, date_of(asked)
UNION ALL SELECT p, opened, place, id, 5 FROM cases, range(2) r(n)
    WHERE n < handovers + (has_bot AND replied IS NULL AND late)::INT
UNION ALL SELECT p, due, place, NULL, 20 FROM matters WHERE due < coalesce(closed, clock());

-- The signals of bad experiences. `d` is the day to which one belongs, and `began` tells the cases,
-- complaints and answers apart. Other labels and friction count until the day has one of these.
CREATE TABLE signals AS
WITH given AS (SELECT p, updated t, id case_id FROM cases WHERE peak_end <= -0.4
        UNION ALL SELECT p, t, case_id FROM answers WHERE class IN ('detractor', 'dissatisfied')
        UNION ALL SELECT p, t, case_id FROM events
            WHERE is_complaint OR (is_negative AND case_id IS NOT NULL)),
    explicit AS (SELECT s.p, t, ago(coalesce(opened, t)) d, coalesce(opened, t) began
        FROM given s LEFT JOIN cases ON id = case_id),
    others AS (SELECT p, t, ago(t) d FROM events WHERE is_negative AND case_id IS NULL
        UNION ALL SELECT f.p, t, ago(coalesce(opened, t)) d
            FROM frictions f LEFT JOIN cases ON id = case_id
            QUALIFY sum(points) OVER (PARTITION BY f.p, d ORDER BY t) >= 15)
FROM explicit UNION ALL SELECT *, NULL FROM others o
WHERE NOT EXISTS (FROM explicit WHERE p = o.p AND d = o.d AND t <= o.t);

CREATE TABLE bad AS
SELECT p, max(t) t FROM signals GROUP BY p, d, began
QUALIFY began IS NOT NULL OR count(*) OVER (PARTITION BY p, d) = 1;

-- The periods in which the same orders of a customer have counted.
CREATE TABLE buying AS
WITH effects AS (SELECT p, id, placed, t, max(effect) effect FROM ledger
        WHERE placed IS NOT NULL AND effect IS NOT NULL GROUP BY ALL),
    counting AS (SELECT p, placed, t, lead(t) OVER (PARTITION BY p, id, placed ORDER BY t) ends
        FROM effects QUALIFY effect = 'counts'),
    instants AS (SELECT p, t since FROM effects UNION SELECT p, 0 FROM messages)
SELECT i.p, since, lead(since) OVER (PARTITION BY i.p ORDER BY since) till, count(placed) k,
    max(placed) last_order
FROM instants i LEFT JOIN counting c ON c.p = i.p AND t <= since AND coalesce(since < ends, true)
GROUP BY i.p, since;

-- The periods in which a recommendation has had no bad experience after it.
CREATE TABLE advocating AS
WITH praise AS (SELECT p, t, least(replaced, start_of(date_of(t) + 180)) ends
        FROM (SELECT p, t, NULL replaced FROM events WHERE e = 'Invite Sent'
            UNION ALL SELECT p, t, replaced FROM versions WHERE is_valid AND class = 'promoter')),
    harm AS (SELECT p, t, NULL ends FROM signals UNION ALL SELECT p, t, replaced FROM versions
        WHERE is_valid AND class IN ('detractor', 'dissatisfied')),
    instants AS (SELECT DISTINCT p, unnest([t, ends]) since FROM (FROM praise UNION FROM harm)),
    periods AS (SELECT p, since, lead(since) OVER (PARTITION BY p ORDER BY since) till
        FROM instants WHERE since IS NOT NULL),
    praised AS (SELECT p, since, till, max(t) latest FROM periods JOIN praise USING (p)
        WHERE t <= since AND since < ends GROUP BY ALL)
SELECT p, since, till FROM praised a WHERE NOT EXISTS (FROM harm
    WHERE p = a.p AND t BETWEEN latest AND since AND coalesce(since < ends, true));

-- The periods in which the condition of a stage holds. The highest rank is the stage.
CREATE TABLE spans AS
WITH left_off AS (SELECT p, t, (SELECT min(t) FROM events
            WHERE p = c.p AND t >= c.t AND e ~ 'Subscription (Started|Resumed)') returned
        FROM events c WHERE e IN ('Subscription Cancelled', 'Account Deleted'))
SELECT p, 0 rank, 'awareness' stage, min(t) since, NULL::BIGINT till FROM messages GROUP BY p
UNION ALL SELECT p, 1, 'consideration', lead(t, 2) OVER (PARTITION BY p ORDER BY t),
    start_of(date_of(t) + 30) FROM events WHERE e = 'Product Viewed'
UNION ALL SELECT p, 2, 'purchase', since, till FROM buying WHERE k >= 1
UNION ALL SELECT p, 3, 'retention', since, till FROM buying WHERE k >= 2
UNION ALL SELECT p, 4, 'advocacy', since, till FROM advocating
UNION ALL SELECT p, 5, 'lapsed', greatest(since, start_of(date_of(last_order) + 180)), till
    FROM buying WHERE k >= 1
UNION ALL SELECT p, 6, 'cancelled', greatest(since, t), least(till, returned)
    FROM left_off JOIN buying USING (p) WHERE coalesce(last_order <= t, true)
UNION ALL SELECT p, 7, 'support', opened, solved FROM cases WHERE is_ticket
UNION ALL SELECT p, 7, 'support', reopened, closed FROM cases WHERE reopened IS NOT NULL
UNION ALL SELECT p, 7, 'support', asked, least(answered, start_of(date_of(asked) + 30))
    FROM requests;

CREATE TABLE stages AS
WITH instants AS (SELECT DISTINCT p, unnest([since, till]) t FROM spans),
    staged AS (SELECT p, t, arg_max(stage, rank) stage FROM instants JOIN spans USING (p)
        WHERE t BETWEEN since AND clock() AND coalesce(t < till, true) GROUP BY ALL)
SELECT *, lag(stage) OVER (PARTITION BY p ORDER BY t) previous FROM staged
QUALIFY stage IS DISTINCT FROM previous;

CREATE TABLE main_stages AS
WITH instants AS (SELECT DISTINCT p, unnest([since, till]) t FROM spans),
    staged AS (SELECT p, t, arg_max(stage, rank) stage FROM instants JOIN spans USING (p)
        WHERE t BETWEEN since AND clock() AND coalesce(t < till, true) AND stage <> 'support'
        GROUP BY ALL)
SELECT *, lag(stage) OVER (PARTITION BY p ORDER BY t) previous FROM staged
QUALIFY stage IS DISTINCT FROM previous;
