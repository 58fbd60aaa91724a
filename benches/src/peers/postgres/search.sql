-- Keeps the table `customers` of the search current, in the transaction of each batch.
--
-- A customer is written only if its text changes, so a message that changes only a time and a count
-- costs no index entry. The transaction has locked each profile that it changes, so these writes
-- wait for no other one.

-- The searchable text of an interaction, or null. The node does not index viewed products either.
CREATE FUNCTION searched_text(data jsonb) RETURNS text LANGUAGE sql IMMUTABLE AS $$
    SELECT coalesce(data->'properties'->>'text', data->'properties'->>'order_id')
$$;

-- Writes the identifiers, traits and texts of profiles. Those without a row yet are left out.
CREATE FUNCTION index_customers(changed bigint[]) RETURNS void LANGUAGE plpgsql STRICT AS $$
BEGIN
    WITH texts AS MATERIALIZED (
        SELECT p.profile_id, lower(unaccent(array_to_string(ARRAY(
            SELECT substr(identifier, strpos(identifier, ':') + 1)
            FROM identifiers WHERE profile_id = p.profile_id
            UNION SELECT value FROM jsonb_each_text(p.data->'traits')
            UNION SELECT searched_text(data) FROM interactions WHERE profile_id = p.profile_id
            ORDER BY 1), ' '))) AS content
        FROM profiles p WHERE p.profile_id = ANY (changed))
    INSERT INTO customers
    SELECT profile_id::text, content, to_tsvector('simple', content) FROM texts
    ON CONFLICT (id) DO UPDATE SET content = excluded.content, words = excluded.words
    WHERE customers.content <> excluded.content;
END $$;

CREATE FUNCTION index_owners() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    PERFORM index_customers(array_agg(profile_id)) FROM written;
    RETURN NULL;
END $$;

CREATE FUNCTION index_texts() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    PERFORM index_customers(array_agg(profile_id))
    FROM written WHERE searched_text(data) IS NOT NULL;
    RETURN NULL;
END $$;

CREATE FUNCTION index_traits() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    PERFORM index_customers(ARRAY[NEW.profile_id]);
    RETURN NULL;
END $$;

CREATE FUNCTION remove_customer() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    DELETE FROM customers WHERE id = OLD.profile_id::text;
    RETURN NULL;
END $$;

CREATE TRIGGER added AFTER INSERT ON profiles
    REFERENCING NEW TABLE AS written EXECUTE FUNCTION index_owners();
CREATE TRIGGER changed AFTER UPDATE ON profiles
    FOR EACH ROW WHEN (OLD.data->'traits' <> NEW.data->'traits') EXECUTE FUNCTION index_traits();
CREATE TRIGGER merged AFTER DELETE ON profiles
    FOR EACH ROW EXECUTE FUNCTION remove_customer();
CREATE TRIGGER added AFTER INSERT ON identifiers
    REFERENCING NEW TABLE AS written EXECUTE FUNCTION index_owners();
CREATE TRIGGER moved AFTER UPDATE ON identifiers
    REFERENCING NEW TABLE AS written EXECUTE FUNCTION index_owners();
CREATE TRIGGER added AFTER INSERT ON interactions
    REFERENCING NEW TABLE AS written EXECUTE FUNCTION index_texts();
CREATE TRIGGER moved AFTER UPDATE ON interactions
    REFERENCING NEW TABLE AS written EXECUTE FUNCTION index_texts();

SELECT index_customers(array_agg(profile_id)) FROM profiles;
