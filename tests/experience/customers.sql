-- The measures of each customer. Each column has the name of a measure in conditions.

CREATE MACRO reached(number, edges) AS len([edge FOR edge IN edges IF number >= edge]);

CREATE TABLE customers AS
WITH seen AS (SELECT p, min(t) first_seen, max(t) FILTER (visit) last_seen,
        count(DISTINCT ago(t)) FILTER (visit AND ago(t) < 30) days_now,
        count(DISTINCT ago(t)) FILTER (visit AND ago(t) BETWEEN 30 AND 119) days_before,
        max(t) FILTER (e = 'Survey Sent') asked, count_if(e = 'Invite Sent') invites,
        arg_max(x->>'emotion', t) emotion FROM messages GROUP BY p),
    felt AS (SELECT p, arg_max(s, t) last_s, ratio(sum(s), count(s), 1000) mean_s,
        first(s ORDER BY abs(s) DESC, s) FILTER (ago(t) < 90) peak,
        count_if(ago(t) < 30) n, count_if(ago(t) BETWEEN 30 AND 119) n_before,
        if(least(n, n_before) < 3, NULL, ratio(sum(s) FILTER (ago(t) < 30) * n_before::INT
            - sum(s) FILTER (ago(t) BETWEEN 30 AND 119) * n::INT, n * n_before, 1000)) trend
        FROM events WHERE s IS NOT NULL GROUP BY p),
    bought AS (SELECT p, count(*) k, min(t) first_order, max(t) last_order,
        (last_order - first_order) // nullif(k - 1, 0) gap,
        reached(ago(last_order), [31, 61, 121, 241]) lapsed FROM orders GROUP BY p),
    worth AS (SELECT p, sum(net) clv,
        ratio(sum(net) FILTER (is_order), count_if(is_order), 100) aov
        FROM money GROUP BY p, currency
        QUALIFY row_number() OVER (PARTITION BY p ORDER BY count_if(is_order) DESC, currency) = 1),
    staged AS (SELECT p, bool_or(stage = 'advocacy') advocate,
        bool_or(stage = 'cancelled') cancelled
        FROM spans WHERE coalesce(till > clock(), true) GROUP BY p),
    said AS (PIVOT answers ON survey IN ('nps', 'csat', 'ces')
        USING arg_max(score, t) AS score, arg_max(class, t) AS class GROUP BY p),
    hurt AS (SELECT p, count(*) bad_count FROM bad WHERE ago(t) < 90 GROUP BY p),
    rubbed AS (SELECT p, sum(points) points FROM frictions WHERE ago(t) < 30 GROUP BY p)
SELECT p, nps_score "nps.last", nps_class "nps.class", csat_score "csat.last",
    csat_class "csat.class", ces_score "ces.last", ces_class "ces.class", iso(asked) last_asked,
    coalesce(k, 0) orders, aov, clv, clv "clv.historic", ratio(gap, hrs(24), 10) mean_gap,
    iso(if(k >= 3, last_order + gap, NULL)) next_order_at,
    ago(last_order) days_since_order, ago(first_order) days_since_first_order,
    ago(last_seen) days_since_seen, ago(first_seen) days_since_first_seen,
    (SELECT min(d) FROM (SELECT today() - (date_of(first_order) + to_years(y::INT))::DATE d
        FROM range(1, 5) r(y)) WHERE d >= 0) days_since_anniversary,
    5 - lapsed "rfm.recency", if(k > 0, 1 + reached(k, [2, 3, 5, 10]), NULL) "rfm.frequency",
    if(k > 0, 1 + reached(clv, [50, 150, 500, 1500]), NULL) "rfm.monetary",
    (100 * "rfm.recency" + 10 * "rfm.frequency" + "rfm.monetary")::TEXT rfm,
    (SELECT category FROM orders WHERE p = c.p AND category IS NOT NULL
        GROUP BY 1 ORDER BY count(*) DESC, max(t) DESC LIMIT 1) preferred_category,
    (SELECT channel FROM events WHERE p = c.p AND visit AND ago(t) < 90
        GROUP BY 1 ORDER BY count(*) DESC, max(t) DESC LIMIT 1) preferred_channel,
    (SELECT coalesce(max(ordered) > clock() AND max(t) + hrs(24) <= clock(), false) FROM steps
        WHERE p = c.p AND e = 'Product Added') cart_abandoned,
    (SELECT count(*) FROM cases WHERE p = c.p AND is_ticket AND closed IS NULL) open_cases,
    (SELECT count(DISTINCT id) FROM cases JOIN requests USING (p, id)
        WHERE p = c.p AND answered IS NULL AND (is_ticket OR ago(asked) < 30))
        waiting_cases, cancelled, advocate,
    (SELECT count(due) FROM matters WHERE p = c.p AND closed IS NULL) open_promises,
    (SELECT count(*) FROM matters WHERE p = c.p AND closed IS NULL AND due <= clock())
        overdue_promises,
    (SELECT count(*) FROM cases WHERE p = c.p AND ago(opened) < 7) contacts_7d,
    (SELECT count(*) FROM cases WHERE p = c.p AND ago(opened) < 30) contacts_30d, invites,
    last_s "emotion.last", mean_s "emotion.mean", trend "emotion.trend", peak "emotion.peak",
    (peak + last_s) * 0.5 "emotion.peak_end", emotion "emotion.label",
    least(coalesce(points, 0), 100) friction,
    coalesce(bad_count, 0) bad_experiences,
    nullif(least(100, 10 * coalesce(lapsed, 0) + friction // 5 + if(trend <= -0.2, 10, 0)
            + if(days_before >= 3 AND days_now * 90 * 2 <= days_before * 30, 20, 0)
            + if(nps_class = 'detractor' OR csat_class = 'dissatisfied', 10, 0)
            + 10 * least(bad_experiences, 2) + if(cancelled, 50, 0)),
        if(k > 0 OR p IN (SELECT p FROM answers) OR last_s IS NOT NULL OR emotion IS NOT NULL
            OR days_now + days_before >= 3, NULL, 0)) risk
FROM seen c LEFT JOIN felt USING (p) LEFT JOIN bought USING (p) LEFT JOIN worth USING (p)
    LEFT JOIN said USING (p) LEFT JOIN rubbed USING (p) LEFT JOIN hurt USING (p)
    JOIN staged USING (p);
