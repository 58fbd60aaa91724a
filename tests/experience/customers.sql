-- The measures of each customer. Each column has the name of a measure in conditions.

CREATE MACRO reached(number, edges) AS len([edge FOR edge IN edges IF number >= edge]);

CREATE TABLE customers AS
WITH seen AS (SELECT p, min(t) first_seen, max(t) FILTER (visit) last_seen,
        count(DISTINCT ago(t)) FILTER (visit AND ago(t) < 30) days_now,
        count(DISTINCT ago(t)) FILTER (visit AND ago(t) BETWEEN 30 AND 119) days_before,
        max(t) FILTER (e = 'Survey Sent') asked, count_if(e = 'Invite Sent') invites,
        max(t) FILTER (e = 'Product Added') added, max(if(e = 'Order Completed', t, 0)) ordered
        FROM messages GROUP BY p),
    felt AS (SELECT p, arg_max(s, t) last_s, ratio(sum(s), count(s), 1000) mean_s,
        arg_max(x->>'emotion', t) emotion,
        first(s ORDER BY abs(s) DESC, s) FILTER (ago(t) < 90) peak,
        count_if(ago(t) < 30) n, count_if(ago(t) BETWEEN 30 AND 119) m,
        if(least(n, m) < 3, NULL, ratio(sum(s) FILTER (ago(t) < 30) * m::INT
            - sum(s) FILTER (ago(t) BETWEEN 30 AND 119) * n::INT, n * m, 1000)) trend
        FROM events WHERE s IS NOT NULL GROUP BY p),
    bought AS (SELECT p, count(*) k, min(t) first_order, max(t) last_order,
        (last_order - first_order) // nullif(k - 1, 0) gap,
        reached(ago(last_order), [31, 61, 121, 241]) lapsed FROM orders GROUP BY p),
    worth AS (SELECT p, sum(net) clv, ratio(sum(amount), count(*), 100) aov FROM orders
        GROUP BY p, currency
        QUALIFY row_number() OVER (PARTITION BY p ORDER BY count(*) DESC, currency) = 1),
    said AS (PIVOT answers ON survey IN ('nps', 'csat', 'ces')
        USING arg_max(score, t) AS score, arg_max(class, t) AS class GROUP BY p),
    rubbed AS (SELECT p, sum(points) points FROM frictions WHERE ago(t) < 30 GROUP BY p)
SELECT p, nps_score "nps.last", nps_class "nps.class", csat_score "csat.last",
    csat_class "csat.class", ces_score "ces.last", ces_class "ces.class", iso(asked) last_asked,
    coalesce(k, 0) orders, aov, clv, clv "clv.historic", ratio(gap, hrs(24), 10) mean_gap,
    iso(if(k >= 3, last_order + gap, NULL)) next_order_at,
    ago(last_order) days_since_order, ago(first_order) days_since_first_order,
    ago(last_seen) days_since_seen, ago(first_seen) days_since_first_seen,
    (SELECT min(d) FROM (SELECT ago(epoch_ms(epoch_ms(first_order) + to_years(y::INT))) d
        FROM range(1, 5) r(y)) WHERE d >= 0) days_since_anniversary,
    5 - lapsed "rfm.recency", if(k > 0, 1 + reached(k, [2, 3, 5, 10]), NULL) "rfm.frequency",
    if(k > 0, 1 + reached(clv, [50, 150, 500, 1500]), NULL) "rfm.monetary",
    (100 * "rfm.recency" + 10 * "rfm.frequency" + "rfm.monetary")::TEXT rfm,
    (SELECT category FROM orders WHERE p = c.p
        GROUP BY 1 ORDER BY count(*) DESC, max(t) DESC LIMIT 1) preferred_category,
    (SELECT channel FROM events WHERE p = c.p AND visit AND ago(t) < 90
        GROUP BY 1 ORDER BY count(*) DESC, max(t) DESC LIMIT 1) preferred_channel,
    coalesce(added > ordered AND added + hrs(24) <= clock(), false) cart_abandoned,
    (SELECT count(*) FROM cases WHERE p = c.p AND is_ticket AND closed IS NULL) open_cases,
    (SELECT count(due) FROM matters WHERE p = c.p AND closed IS NULL) open_promises,
    (SELECT count(*) FROM matters WHERE p = c.p AND closed IS NULL AND due <= clock())
        overdue_promises,
    (SELECT count(*) FROM cases WHERE p = c.p AND ago(opened) < 7) contacts_7d,
    (SELECT count(*) FROM cases WHERE p = c.p AND ago(opened) < 30) contacts_30d, invites,
    last_s "emotion.last", mean_s "emotion.mean", trend "emotion.trend", peak "emotion.peak",
    (peak + last_s) * 0.5 "emotion.peak_end", emotion "emotion.label",
    least(coalesce(points, 0), 100) friction,
    (SELECT count(*) FROM bad WHERE p = c.p AND d < 90) bad_experiences,
    10 * coalesce(lapsed, 0) + if(days_before > 0 AND days_now * 90 * 2 <= days_before * 30, 20, 0)
        + friction // 5 + if(trend <= -0.2, 10, 0)
        + if(nps_class = 'detractor' OR csat_class = 'dissatisfied', 10, 0) risk
FROM seen c LEFT JOIN felt USING (p) LEFT JOIN bought USING (p) LEFT JOIN worth USING (p)
    LEFT JOIN said USING (p) LEFT JOIN rubbed USING (p);
