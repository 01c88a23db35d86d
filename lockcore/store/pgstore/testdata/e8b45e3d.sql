SET standard_conforming_strings = on;
CREATE SCHEMA gateway_audit;
CREATE SCHEMA gateway_locks;
CREATE SCHEMA gateway_registry;
CREATE FUNCTION gateway_audit.add_callers(of_hour timestamp with time zone, added jsonb, done bigint, keep integer) RETURNS bigint
    LANGUAGE plpgsql
    AS $$
DECLARE
    projects uuid[];
    grown    bigint;
BEGIN
    WITH given AS (
        SELECT * FROM jsonb_to_recordset(added) AS a (number bigint, project_id uuid, kind text, caller text, n bigint[]) WHERE number > done
    ), least_busy AS (
        SELECT jsonb_object_agg(p.id, (
            SELECT CASE WHEN count(*) >= keep THEN min(requests + limited + lock_requests + lock_limited + missed) ELSE 0 END
            FROM gateway_audit.usage_callers WHERE start = of_hour AND project_id = p.id)) AS ranks
        FROM (SELECT DISTINCT project_id AS id FROM given) p
    ), written AS (
        INSERT INTO gateway_audit.usage_callers AS c
        SELECT of_hour, project_id, n[1], n[2], n[3], n[4], n[5], ((SELECT ranks FROM least_busy) ->> project_id::text)::bigint, kind, caller FROM given
        ON CONFLICT (start, project_id, kind, caller) DO UPDATE SET
            requests = c.requests + excluded.requests, failed = c.failed + excluded.failed, limited = c.limited + excluded.limited,
            lock_requests = c.lock_requests + excluded.lock_requests, lock_limited = c.lock_limited + excluded.lock_limited
        RETURNING project_id, caller, xmax = 0 AS is_new)
    SELECT array_agg(DISTINCT project_id), coalesce(sum(gateway_audit.caller_bytes(caller)), 0) INTO projects, grown FROM written WHERE is_new;
    RETURN grown - gateway_audit.trim_callers(of_hour, projects, keep);
END $$;
CREATE FUNCTION gateway_audit.add_usage(of_writer text, after bigint, writer_age interval, keep_callers integer, periods text[], starts timestamp with time zone[], added jsonb, callers jsonb) RETURNS bigint
    LANGUAGE plpgsql
    AS $$
DECLARE
    row_bytes CONSTANT int := 240; -- with its index entry
    reached   CONSTANT bigint := after + jsonb_array_length(added);
    done      bigint;
    grown     bigint;
BEGIN
    PERFORM gateway_audit.lock_usage();
    done := coalesce((SELECT entries FROM gateway_audit.usage_writers WHERE writer = of_writer), 0);
    IF done < after OR done >= reached THEN
        RETURN done;
    END IF;
    IF done = 0 THEN
        DELETE FROM gateway_audit.usage_writers WHERE seen < now() - writer_age;
    END IF;
    INSERT INTO gateway_audit.usage_writers VALUES (of_writer, reached, now()) ON CONFLICT (writer) DO UPDATE SET entries = reached, seen = now();
    FOR i IN 1 .. cardinality(periods) LOOP
        grown := CASE WHEN periods[i] = 'hour' THEN gateway_audit.add_callers(starts[i], callers, done, keep_callers) ELSE 0 END;
        WITH given AS (
            SELECT *, (SELECT 1 FROM gateway_audit.usage WHERE period = periods[i] AND start = starts[i] AND project_id = a.project_id) IS NULL AS is_new
            FROM jsonb_to_recordset(added) AS a (number bigint, project_id uuid, n bigint[]) WHERE number > done
        ), written AS (
            INSERT INTO gateway_audit.usage AS u
            SELECT periods[i], starts[i], project_id, n[1], n[2], n[3], n[4], n[5], n[6], n[7], n[8], n[9], n[10], n[11], n[12] FROM given
            ON CONFLICT (start, project_id, period) DO UPDATE SET
                requests = u.requests + excluded.requests, failed = u.failed + excluded.failed, limited = u.limited + excluded.limited,
                lock_requests = u.lock_requests + excluded.lock_requests, lock_limited = u.lock_limited + excluded.lock_limited,
                over_requests_per_minute = u.over_requests_per_minute + excluded.over_requests_per_minute,
                over_caller_requests_per_minute = u.over_caller_requests_per_minute + excluded.over_caller_requests_per_minute,
                over_requests_per_day = u.over_requests_per_day + excluded.over_requests_per_day,
                over_requests_per_month = u.over_requests_per_month + excluded.over_requests_per_month,
                over_locks_per_minute = u.over_locks_per_minute + excluded.over_locks_per_minute,
                over_max_leases = u.over_max_leases + excluded.over_max_leases,
                unlisted = u.unlisted + excluded.unlisted)
        INSERT INTO gateway_audit.usage_periods AS p
        SELECT periods[i], starts[i], sum(n[1]), sum(n[2]), sum(n[3]), sum(n[4]), sum(n[5]), grown + row_bytes * count(*) FILTER (WHERE is_new), count(*) FROM given
        ON CONFLICT (period, start) DO UPDATE SET
            requests = p.requests + excluded.requests, failed = p.failed + excluded.failed, limited = p.limited + excluded.limited,
            lock_requests = p.lock_requests + excluded.lock_requests, lock_limited = p.lock_limited + excluded.lock_limited,
            bytes = p.bytes + excluded.bytes, open = p.open + excluded.open;
    END LOOP;
    RETURN reached;
END $$;
CREATE FUNCTION gateway_audit.add_usage_with_credits(of_writer text, after bigint, writer_age interval, keep_callers integer, periods text[], starts timestamp with time zone[], added jsonb, callers jsonb) RETURNS bigint
    LANGUAGE plpgsql
    AS $$
DECLARE
    done    bigint;
    reached bigint;
    entry   record;
BEGIN
    PERFORM gateway_audit.lock_usage();
    done := coalesce((SELECT entries FROM gateway_audit.usage_writers WHERE writer = of_writer), 0);
    reached := gateway_audit.add_usage(of_writer, after, writer_age, keep_callers, periods, starts, added, callers);
    FOR entry IN
        SELECT * FROM jsonb_to_recordset(added) AS a (number bigint, project_id uuid, n bigint[]), unnest(periods, starts) AS p (period, start)
        WHERE number > done AND number <= reached AND 0 < ANY (n[13:15])
    LOOP
        UPDATE gateway_audit.usage SET credits = credits + entry.n[13],
            over_credits_per_day = over_credits_per_day + entry.n[14], over_credits_per_month = over_credits_per_month + entry.n[15]
        WHERE period = entry.period AND start = entry.start AND project_id = entry.project_id;
    END LOOP;
    RETURN reached;
END $$;
CREATE FUNCTION gateway_audit.caller_bytes(caller text) RETURNS bigint
    LANGUAGE sql IMMUTABLE
    AS $$ SELECT 200 + 3::bigint * octet_length(caller) $$;
CREATE FUNCTION gateway_audit.lock_usage() RETURNS void
    LANGUAGE sql
    AS $$ SELECT pg_advisory_xact_lock(hashtext('gateway_audit.usage'), 0) $$;
CREATE FUNCTION gateway_audit.swap_rows(of_list text, per_group integer, per_list integer, groups text[], names text[], olds text[], news text[]) RETURNS integer[]
    LANGUAGE plpgsql
    AS $$
DECLARE
    outcomes int[] := '{}';
    in_list  bigint; -- counted when the first row is added
BEGIN
    PERFORM pg_advisory_xact_lock(hashtext('gateway_audit.lists'), hashtext(of_list)); -- or two could take the last place
    FOR i IN 1 .. cardinality(groups) LOOP
        outcomes[i] := 0;
        IF olds[i] <> coalesce((SELECT value::text FROM gateway_audit.lists WHERE (list, grp, name) = (of_list, groups[i], names[i])), '') THEN
            outcomes[i] := 1;
        ELSIF news[i] = '' THEN
            DELETE FROM gateway_audit.lists WHERE (list, grp, name) = (of_list, groups[i], names[i]);
        ELSIF olds[i] <> '' THEN
            UPDATE gateway_audit.lists SET value = news[i]::json WHERE (list, grp, name) = (of_list, groups[i], names[i]);
        ELSE
            in_list := coalesce(in_list, (SELECT count(*) FROM gateway_audit.lists WHERE list = of_list));
            IF in_list >= per_list OR (SELECT count(*) FROM gateway_audit.lists WHERE (list, grp) = (of_list, groups[i])) >= per_group THEN
                outcomes[i] := 2;
            ELSE
                INSERT INTO gateway_audit.lists VALUES (of_list, groups[i], names[i], news[i]::json);
                in_list := in_list + 1;
            END IF;
        END IF;
    END LOOP;
    RETURN outcomes;
END $$;
CREATE FUNCTION gateway_audit.trim_callers(of_hour timestamp with time zone, projects uuid[], keep integer) RETURNS bigint
    LANGUAGE plpgsql
    AS $$
DECLARE
    freed bigint;
BEGIN
    WITH removed AS (
        DELETE FROM gateway_audit.usage_callers WHERE ctid = ANY (ARRAY(
            SELECT surplus.ctid FROM unnest(projects) p (id), LATERAL (
                SELECT ctid FROM gateway_audit.usage_callers WHERE start = of_hour AND project_id = p.id
                ORDER BY requests + limited + lock_requests + lock_limited + missed DESC, kind, caller OFFSET keep) surplus))
        RETURNING caller)
    SELECT coalesce(sum(gateway_audit.caller_bytes(caller)), 0) INTO freed FROM removed;
    RETURN freed;
END $$;
CREATE TABLE gateway_audit.additions (
    topic text NOT NULL,
    version integer NOT NULL,
    applied_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE gateway_audit.lists (
    list text NOT NULL COLLATE pg_catalog."C",
    grp text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL COLLATE pg_catalog."C",
    value json NOT NULL
);
CREATE TABLE gateway_audit.migrations (
    version integer NOT NULL,
    applied_at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT migrations_version_check CHECK ((version > 0))
);
CREATE TABLE gateway_audit.notes (
    name text NOT NULL,
    text text NOT NULL
)
WITH (fillfactor='50');
CREATE TABLE gateway_audit.records (
    key bigint NOT NULL,
    segment text NOT NULL COLLATE pg_catalog."C",
    value bytea NOT NULL
)
WITH (toast_tuple_target='8160', autovacuum_vacuum_scale_factor='0.05');
ALTER TABLE ONLY gateway_audit.records REPLICA IDENTITY FULL;
CREATE TABLE gateway_audit.segments (
    name text NOT NULL COLLATE pg_catalog."C",
    first_us bigint NOT NULL,
    last_us bigint NOT NULL,
    size bigint NOT NULL
);
CREATE TABLE gateway_audit.usage (
    period text NOT NULL COLLATE pg_catalog."C",
    start timestamp with time zone NOT NULL,
    project_id uuid NOT NULL,
    requests bigint NOT NULL,
    failed bigint NOT NULL,
    limited bigint NOT NULL,
    lock_requests bigint NOT NULL,
    lock_limited bigint NOT NULL,
    over_requests_per_minute bigint NOT NULL,
    over_caller_requests_per_minute bigint NOT NULL,
    over_requests_per_day bigint NOT NULL,
    over_requests_per_month bigint NOT NULL,
    over_locks_per_minute bigint NOT NULL,
    over_max_leases bigint NOT NULL,
    unlisted bigint NOT NULL,
    credits bigint DEFAULT 0 NOT NULL,
    over_credits_per_day bigint DEFAULT 0 NOT NULL,
    over_credits_per_month bigint DEFAULT 0 NOT NULL
)
PARTITION BY LIST (period);
CREATE TABLE gateway_audit.usage_callers (
    start timestamp with time zone NOT NULL,
    project_id uuid NOT NULL,
    requests bigint NOT NULL,
    failed bigint NOT NULL,
    limited bigint NOT NULL,
    lock_requests bigint NOT NULL,
    lock_limited bigint NOT NULL,
    missed bigint NOT NULL,
    kind text NOT NULL COLLATE pg_catalog."C",
    caller text NOT NULL COLLATE pg_catalog."C"
)
WITH (autovacuum_vacuum_scale_factor='0.05');
CREATE TABLE gateway_audit.usage_days (
    period text NOT NULL COLLATE pg_catalog."C",
    start timestamp with time zone NOT NULL,
    project_id uuid NOT NULL,
    requests bigint NOT NULL,
    failed bigint NOT NULL,
    limited bigint NOT NULL,
    lock_requests bigint NOT NULL,
    lock_limited bigint NOT NULL,
    over_requests_per_minute bigint NOT NULL,
    over_caller_requests_per_minute bigint NOT NULL,
    over_requests_per_day bigint NOT NULL,
    over_requests_per_month bigint NOT NULL,
    over_locks_per_minute bigint NOT NULL,
    over_max_leases bigint NOT NULL,
    unlisted bigint NOT NULL,
    credits bigint DEFAULT 0 NOT NULL,
    over_credits_per_day bigint DEFAULT 0 NOT NULL,
    over_credits_per_month bigint DEFAULT 0 NOT NULL
);
CREATE TABLE gateway_audit.usage_hours (
    period text NOT NULL COLLATE pg_catalog."C",
    start timestamp with time zone NOT NULL,
    project_id uuid NOT NULL,
    requests bigint NOT NULL,
    failed bigint NOT NULL,
    limited bigint NOT NULL,
    lock_requests bigint NOT NULL,
    lock_limited bigint NOT NULL,
    over_requests_per_minute bigint NOT NULL,
    over_caller_requests_per_minute bigint NOT NULL,
    over_requests_per_day bigint NOT NULL,
    over_requests_per_month bigint NOT NULL,
    over_locks_per_minute bigint NOT NULL,
    over_max_leases bigint NOT NULL,
    unlisted bigint NOT NULL,
    credits bigint DEFAULT 0 NOT NULL,
    over_credits_per_day bigint DEFAULT 0 NOT NULL,
    over_credits_per_month bigint DEFAULT 0 NOT NULL
);
CREATE TABLE gateway_audit.usage_months (
    period text NOT NULL COLLATE pg_catalog."C",
    start timestamp with time zone NOT NULL,
    project_id uuid NOT NULL,
    requests bigint NOT NULL,
    failed bigint NOT NULL,
    limited bigint NOT NULL,
    lock_requests bigint NOT NULL,
    lock_limited bigint NOT NULL,
    over_requests_per_minute bigint NOT NULL,
    over_caller_requests_per_minute bigint NOT NULL,
    over_requests_per_day bigint NOT NULL,
    over_requests_per_month bigint NOT NULL,
    over_locks_per_minute bigint NOT NULL,
    over_max_leases bigint NOT NULL,
    unlisted bigint NOT NULL,
    credits bigint DEFAULT 0 NOT NULL,
    over_credits_per_day bigint DEFAULT 0 NOT NULL,
    over_credits_per_month bigint DEFAULT 0 NOT NULL
);
CREATE TABLE gateway_audit.usage_periods (
    period text NOT NULL COLLATE pg_catalog."C",
    start timestamp with time zone NOT NULL,
    requests bigint NOT NULL,
    failed bigint NOT NULL,
    limited bigint NOT NULL,
    lock_requests bigint NOT NULL,
    lock_limited bigint NOT NULL,
    bytes bigint NOT NULL,
    open bigint NOT NULL
);
CREATE TABLE gateway_audit.usage_writers (
    writer text NOT NULL COLLATE pg_catalog."C",
    entries bigint NOT NULL,
    seen timestamp with time zone NOT NULL
);
CREATE TABLE gateway_locks.additions (
    topic text NOT NULL,
    version integer NOT NULL,
    applied_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE gateway_locks.callers (
    project uuid NOT NULL,
    caller uuid NOT NULL,
    requests_window timestamp with time zone NOT NULL,
    requests_count bigint NOT NULL
)
WITH (fillfactor='70', vacuum_truncate='false');
CREATE TABLE gateway_locks.days (
    project uuid NOT NULL,
    caller uuid NOT NULL,
    day timestamp with time zone NOT NULL,
    count bigint NOT NULL
)
WITH (fillfactor='70', vacuum_truncate='false');
CREATE TABLE gateway_locks.leases (
    project uuid NOT NULL,
    key text NOT NULL COLLATE pg_catalog."C",
    owner uuid NOT NULL,
    fencing_token bigint NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    acquired_at timestamp with time zone NOT NULL,
    holder text NOT NULL,
    awaited boolean NOT NULL,
    CONSTRAINT leases_check CHECK ((isfinite(expires_at) AND isfinite(acquired_at)))
)
WITH (autovacuum_vacuum_scale_factor='0.02', vacuum_truncate='false');
CREATE TABLE gateway_locks.lines (
    project uuid NOT NULL,
    name text NOT NULL COLLATE pg_catalog."C",
    record bytea NOT NULL,
    expires_at timestamp with time zone NOT NULL
)
WITH (fillfactor='50', toast_tuple_target='8160', vacuum_truncate='false');
CREATE TABLE gateway_locks.migrations (
    version integer NOT NULL,
    applied_at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT migrations_version_check CHECK ((version > 0))
);
CREATE TABLE gateway_locks.projects (
    id uuid NOT NULL,
    last_fencing_token bigint DEFAULT 0 NOT NULL,
    leases bigint DEFAULT 0 NOT NULL,
    counted_after timestamp with time zone DEFAULT '1970-01-01 00:00:00+00'::timestamp with time zone NOT NULL,
    locks_window timestamp with time zone DEFAULT '1970-01-01 00:00:00+00'::timestamp with time zone NOT NULL,
    locks_count bigint DEFAULT 0 NOT NULL,
    locks_reserve bigint DEFAULT 0 NOT NULL,
    requests_window timestamp with time zone DEFAULT '1970-01-01 00:00:00+00'::timestamp with time zone NOT NULL,
    requests_count bigint DEFAULT 0 NOT NULL,
    requests_callers bigint DEFAULT 0 NOT NULL
)
WITH (fillfactor='50', vacuum_truncate='false');
CREATE TABLE gateway_locks.windows (
    project uuid NOT NULL,
    seconds bigint NOT NULL,
    id uuid NOT NULL,
    ends_at timestamp with time zone NOT NULL,
    count bigint NOT NULL
)
WITH (fillfactor='70', vacuum_truncate='false');
CREATE TABLE gateway_registry.additions (
    topic text NOT NULL,
    version integer NOT NULL,
    applied_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE gateway_registry.changes (
    number bigint NOT NULL,
    stamp uuid NOT NULL,
    "time" timestamp with time zone NOT NULL,
    request_id text NOT NULL,
    made_by text NOT NULL,
    project uuid NOT NULL,
    key_id text NOT NULL COLLATE pg_catalog."C",
    state json NOT NULL
);
CREATE TABLE gateway_registry.migrations (
    version integer NOT NULL,
    applied_at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT migrations_version_check CHECK ((version > 0))
);
ALTER TABLE ONLY gateway_audit.usage ATTACH PARTITION gateway_audit.usage_days FOR VALUES IN ('day');
ALTER TABLE ONLY gateway_audit.usage ATTACH PARTITION gateway_audit.usage_hours FOR VALUES IN ('hour');
ALTER TABLE ONLY gateway_audit.usage ATTACH PARTITION gateway_audit.usage_months FOR VALUES IN ('month');
INSERT INTO gateway_audit.additions VALUES ('history', 1, '2027-01-01 16:10:34.571676+00');
INSERT INTO gateway_audit.additions VALUES ('history', 2, '2027-01-01 16:10:34.571676+00');
INSERT INTO gateway_audit.additions VALUES ('lists', 1, '2027-01-01 16:10:34.571676+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 1, '2027-01-01 16:10:34.571676+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 2, '2027-01-01 16:10:34.571676+00');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'store', 'origin', '{"began":"2027-01-01T16:10:35.334308313Z"}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'backup', '{"first_attempt":"2027-01-01T16:10:39.312Z","overdue_seconds":129600,"overdue_set":"2027-01-01T16:10:39.433Z","last_failure":{"worker":"cron-3 pid 4711","started_at":"2027-01-01T16:10:39.312Z","ended_at":"2027-01-01T16:10:39.433Z","reason":"exit code 1","duration_seconds":0.121},"start":{"started_at":"2027-01-01T16:10:39.312Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 'export:sk-lockgw_iCA47oWLW9gJkUfdurg1cItAiOEii0Pt4E6sYl', '{"first_attempt":"2027-01-01T16:10:40.309Z","overdue_seconds":129600,"overdue_set":"2027-01-01T16:10:40.423Z","last_failure":{"worker":"worker sk-lockgw_iCA47oWLW9gJkUfdurg1cItAiOEii0Pt4E6sYl","started_at":"2027-01-01T16:10:40.309Z","ended_at":"2027-01-01T16:10:40.423Z","reason":"rejected sk-[token]","duration_seconds":0.114},"start":{"started_at":"2027-01-01T16:10:40.309Z"}}');
INSERT INTO gateway_audit.lists VALUES ('keys', '90628042-d930-44e5-b2fd-9f678630518e', 'leaked', '{"role":"service_role","permissions":["*"],"revoked":true,"first_used":"2027-01-01T16:10:41.273Z","last_used":"2027-01-01T16:10:41.273Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '0101c216-d541-4b79-a3d4-397e6053b7d6', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-01T16:10:41.39Z","last_used":"2027-01-01T16:10:41.614Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-01T16:10:39.685Z","last_used":"2027-01-01T16:10:40.692Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '90628042-d930-44e5-b2fd-9f678630518e', 'website', '{"role":"anon","first_used":"2027-01-01T16:10:40.731Z","last_used":"2027-01-01T16:10:41.101Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'oauth-client', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-01T16:10:41.33Z","last_used":"2027-01-01T16:10:41.33Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '5e1636ad-3b22-4990-be2c-4147652a18df', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-01T16:10:42.662Z","last_used":"2027-01-01T16:10:43.449Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-01T16:10:44.09Z","last_used":"2027-01-01T16:10:44.09Z"}');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'gateway', 'XLJJKJYMZYAQ5FF64MGEYWBV7B', '{"gateway":"vm-16774","reported":"2027-01-01T16:11:34.488952207Z","written":"2027-01-01T16:11:34.480980505Z"}');
INSERT INTO gateway_audit.lists VALUES ('registry_receipts', 'all', 'receipts', '{"receipts":[{"number":15,"stamp":"6c38ffb1-050b-46c3-bb33-5da3a327709a","time":"2027-01-01T16:10:38.196Z"}]}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '90628042-d930-44e5-b2fd-9f678630518e', 'nightly', '{"first_attempt":"2027-01-01T16:10:39.101Z","overdue_seconds":129600,"overdue_set":"2027-01-01T16:10:39.137Z","last_success":{"worker":"cron-3 pid 4711","started_at":"2027-01-01T16:10:39.101Z","ended_at":"2027-01-01T16:10:39.137Z","duration_seconds":0.036},"period_seconds":43200,"start":{"started_at":"2027-01-01T16:10:39.101Z"}}');
INSERT INTO gateway_audit.lists VALUES ('keys', '90628042-d930-44e5-b2fd-9f678630518e', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-01T16:10:38.68Z","last_used":"2027-01-01T16:10:39.214Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-01T16:10:38.879Z","last_used":"2027-01-01T16:10:38.954Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-01T16:10:39.31Z","last_used":"2027-01-01T16:10:39.43Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '8f40b9e7-6ef8-4e01-92cc-5a9e25eecd72', 'signup-1', '{"role":"service_role","permissions":["registry.manage"],"first_used":"2027-01-01T16:10:36.388Z","last_used":"2027-01-01T16:10:38.432Z"}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'cleanup', '{"first_attempt":"2027-01-01T16:10:39.511Z","overdue_seconds":533333,"overdue_set":"2027-01-01T16:10:39.511Z","start":{"started_at":"2027-01-01T16:10:39.511Z","worker":"cron-3 pid 4711","owner":"6005d303b9b3ed3e","expires_at":"2027-01-01T17:10:39.511Z"}}');
INSERT INTO gateway_audit.lists VALUES ('admitted', 'all', 'credentials', '[{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"4458928507412901345","used":1798819874},{"project_id":"7b245b59-e93c-4c8e-8164-c3789a74b54a","hash":"9662762848636834462","used":1798819874},{"project_id":"0101c216-d541-4b79-a3d4-397e6053b7d6","hash":"14245883062165658184","used":1798819874},{"project_id":"ea19911b-7e46-45a8-a3d9-828ea549db18","hash":"3267680266655109543","used":1798819844},{"project_id":"ea19911b-7e46-45a8-a3d9-828ea549db18","hash":"8533961951057055499","used":1798819844},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"766683914217641319","used":1798819834},{"project_id":"0101c216-d541-4b79-a3d4-397e6053b7d6","hash":"879718571056459507","used":1798819834},{"project_id":"7b245b59-e93c-4c8e-8164-c3789a74b54a","hash":"2555088781600633894","used":1798819834},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"3491941582875325023","used":1798819834},{"project_id":"5e1636ad-3b22-4990-be2c-4147652a18df","hash":"5913407894178453486","used":1798819834},{"project_id":"bdb84dd6-2968-4811-9b5b-1608b5e23432","hash":"6559065699365371642","used":1798819834},{"project_id":"7b245b59-e93c-4c8e-8164-c3789a74b54a","hash":"8588564398417182759","used":1798819834},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"11845399877003819860","used":1798819834},{"project_id":"5e1636ad-3b22-4990-be2c-4147652a18df","hash":"13845068848903335442","used":1798819834},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"14290866809201054256","used":1798819834},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"14513804077221591226","used":1798819834},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"16284099050671149044","used":1798819834,"public":true},{"project_id":"bdb84dd6-2968-4811-9b5b-1608b5e23432","hash":"16954096076188958563","used":1798819834},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"17074294531826288395","used":1798819834}]');
INSERT INTO gateway_audit.lists VALUES ('gateways', 'all', 'BGM5LMTJJFPPPXK3WIGZSEVZ7P', '{"name":"vm-16774","version":"0.18.0-dev.ge8b45e3","policy_version":"0d247969f160","warnings":["requests were billed an estimate in the last five minutes, on /chat (lowered_number): a stream reported a number and later a lower one, and the higher one was billed; have the API send only true totals, or sell another endpoint","requests were billed an estimate in the last five minutes, on /answer (no_number): a response had no whole number in its cost field; check the route''s cost_field, and have the API send its usage in every response, uncompressed. An OpenAI-style chat stream needs stream_options.include_usage","a key with a scope but no list of permissions was used in the last 15 minutes: OAuth''s scope claims (scope, scp) don''t limit a service-role key, so it has all permissions; add permissions to its claims or, if its issuer is in the policy, to that issuer''s rule. The service log has its project and id"],"problem_count":0,"failing_instances":[],"failing_issuers":[],"problems":[],"secret_fingerprints":["769f70e5"],"policy_loaded_at":"2027-01-01T16:10:33.506Z","revocations_digest":"e915041cdf55","signing_keys_digest":"0bb9dce7a7cd","registry_change":15,"open_streams":1,"started_at":"2027-01-01T16:10:35.255Z","reported_at":"2027-01-01T16:11:45.261Z","uptime_seconds":70,"silent":false,"has_usage_heartbeat":true}');
INSERT INTO gateway_audit.migrations VALUES (1, '2027-01-01 16:10:34.571676+00');
INSERT INTO gateway_audit.notes VALUES ('inherited', '32');
INSERT INTO gateway_audit.notes VALUES ('unindexed', '1798819835326250');
INSERT INTO gateway_audit.notes VALUES ('gateway:KRMGCMZFO6UBNZCL7CNIK4G7DE:ids', '78 1798819898992320 1798819920450026 vm-16774');
INSERT INTO gateway_audit.records VALUES (1798819836710290, 'forwarded:1', '\x28b52ffd450001fb01650700f20e2b1e704bd20190e0c79687b6ce486a24f75a1ce0800d5792dd94da8ae9bf82087c253971f8038340608d335e2bf3e9c31c9c6b10aa9378149bd1e2836cf19fc5840ef010a0dd7c85d070c58a9546752d887898d4ec24fcf72c3b7a8a3d6921a95eba88e6de1b896130e0b0584814895f5c2930242414093682fe17dfcf1642e875f65a263d57bf1fa6c998dbdd34260b27c20ec157705667d56fde7beccc92959af6b23cad45e642d6bec8710214000eaea909f7d6fdad33209139bc00d42188cf6f3bbfb707af5bcee056770d489c2721f2154504c06166c2f16037e2445dee49b8f3a0da1e64d42d2b0890a373');
INSERT INTO gateway_audit.records VALUES (-243479302008771, 'forwarded:1', '\xa4b68e968c81b206e2910c');
INSERT INTO gateway_audit.records VALUES (-212369131745563, 'forwarded:1', '\xa4b68e968c81b206e2910c');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xa4b68e968c81b206e2910c');
INSERT INTO gateway_audit.records VALUES (-12637099864958, 'forwarded:1', '\xa4b68e968c81b206e2910c');
INSERT INTO gateway_audit.records VALUES (1798819836914559, 'forwarded:1', '\x28b52ffd4500018000e50500b2cb231f7049d3008038023598a276d94ab756b1340004939694242bb22decf4778105000d01b8abf603063365caecc9627368b62cdac03809ab503add7c2f84e8ca09af1cf23115bcb4361683406060a15058128856d81316101089e5ac9274e76946f924397cabc61fa9f5db8c14a60311536bd7e81dca0e6a0556b7fa2e2645d0264e8cd764e4c7862f84ef9d0ae769050d00807b70bde5ac6e757785c429244416a308c04c70639970bcd78d384f977b0dee3ca8b6071975cb0aa6a098f0');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xfeada7968c81b20600');
INSERT INTO gateway_audit.records VALUES (-87778434159260, 'forwarded:1', '\xfeada7968c81b20600');
INSERT INTO gateway_audit.records VALUES (-12637099864958, 'forwarded:1', '\xfeada7968c81b20600');
INSERT INTO gateway_audit.records VALUES (1798819837173080, 'forwarded:1', '\x28b52ffd4500011702250800c210301f7069dac020223698fedf27217bed91b3e668427c2e496e4a922ec8eaef9f09996b30a1d2f60c2de5a4cdee69b03ce340128800129088de481d0d528d5715971f5797d0d521b6e73a697b4aade7663e34001c843aef80210d1a34485122839aa92ccf38b41d44d5f4dff7501d75eded1cdbe377989de5fc43390a0608968682b2507c232f610141b15014b1f5cffaaef8d652bfc43f97daf7a1f7044f4bbc8b8ceda6178189e84c245ee2a1fef5acdb37253ee74d4e97cfad64e92d66c6ad3d1500692eb3a0bb37f760182e099e48a3280829e509cc1bdcce03eec1f596b3bad5dd1512a79010598c220033c18d65c2f15e37e23c5dee35b8f3a0da1e64d42d2bca56d45f');
INSERT INTO gateway_audit.records VALUES (-215945371946454, 'forwarded:1', '\xb0f5c6968c81b206a89b0b');
INSERT INTO gateway_audit.records VALUES (-208470407531221, 'forwarded:1', '\xb0f5c6968c81b206a89b0b');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xb0f5c6968c81b206a89b0b');
INSERT INTO gateway_audit.records VALUES (-12637099864958, 'forwarded:1', '\xb0f5c6968c81b206a89b0b');
INSERT INTO gateway_audit.records VALUES (1798819837439883, 'forwarded:1', '\x28b52ffd450001180225080082d02f20506bda01008d8c2163302e6849ad513e34e423e84b872bcdde664944159bd003cb7bf421c2b35025db2b49944a84e51908c14042400da333678cda04b9417c7ebd7dbe1b2754dbe763c85ddd8f033c0428f3414b70c0e38e3b380dee7189a82ccf4072e99daffc6f63e7ea767aa929a36dba4acde2230a725060b034189485e21b680b0d0a8a8592acd2ffe6b7afa5946d78af86d61fe3efe47421c6c4bebc3cd8200e110713788667bc6ea5d389a75d34d3eb661ad554abb3c645b429031500692ed31a0a04f02165462195e0896c9005a00e417c84dbf9c03df8de7266b7ba3b43e29412228b51046826b8c14c381eec469ca8cb3d09771e54db838cba6505f9393607');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x96bee7968c81b206bea80e');
INSERT INTO gateway_audit.records VALUES (-164332260818847, 'forwarded:1', '\x96bee7968c81b206bea80e');
INSERT INTO gateway_audit.records VALUES (-39829042530856, 'forwarded:1', '\x96bee7968c81b206bea80e');
INSERT INTO gateway_audit.records VALUES (-12637099864958, 'forwarded:1', '\x96bee7968c81b206bea80e');
INSERT INTO gateway_audit.records VALUES (1798819837624692, 'forwarded:1', '\x28b52ffd4500018c003d0600728c26206049e200802af48004d5c5e8d8ec0ed4a8c040832694667a23fba808a2918001000d01baabf2070c59b060d993898acacc2709068a760649bac09ca788ec9d6e4647a6ec8a9fde21e56b728a52b641cc7138060e8164a1802410bdc82b16101009e4ac6bdde934b3f4d60e3fb1f5ebb5fa3613a0be95e8e4420b535964601a2a0f894ffcf252ae31568c577b4acb4777f4abec7de57bea30050d008c7b70c3e52c70c98022890e274466a4887d268cc24c381eec469ca8cb3d09771e54db838cba6505730ee899');
INSERT INTO gateway_audit.records VALUES (-253554372847688, 'forwarded:1', '\xe885fe968c81b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xe885fe968c81b20600');
INSERT INTO gateway_audit.records VALUES (-12637099864958, 'forwarded:1', '\xe885fe968c81b20600');
INSERT INTO gateway_audit.records VALUES (1798819837961269, 'forwarded:1', '\x28b52ffd6501780305090092123420506bd800f0b5310bb6d9d794e86314ab7fd55b93ed75591191b59c3a004286173f591419c54231a010e04d89061d31c59a2a54a879eb8a2e15b2973adb75731f4683e70571f268048401c131bfe6a6674b243156db563a565e97abf77ed4a7eb0d4184011e02f667bc04072ca698f264e4b2899814cdd71962c50ecfe80ee3bd75d64e5759372d448238287838189206a31d780b0d0a8c46926748f7c94eea1c82643a34bd875af3bdd332dbd0a6c5632e976bc260827181e6d0dcd35aa647df947cab169d6ab3a7ab7857ecb0ab061a0001b3a03bc03d820b975414803a83e66170a542b8b7ee6f9d0189cce105a00e417c7edbf9bd3d78dd7206b7ba6b40e23c0991af2822000e33138e07bb1127ea724fc29d07d5f620a36e590147a55138');
INSERT INTO gateway_audit.records VALUES (-262320351184737, 'forwarded:1', '\xea90a7978c81b206e4de17');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xea90a7978c81b206e4de17');
INSERT INTO gateway_audit.records VALUES (-140689627023519, 'forwarded:1', '\xea90a7978c81b206e4de17');
INSERT INTO gateway_audit.records VALUES (-29968719386938, 'forwarded:1', '\xea90a7978c81b206e4de17');
INSERT INTO gateway_audit.records VALUES (-12637099864958, 'forwarded:1', '\xea90a7978c81b206e4de17');
INSERT INTO gateway_audit.records VALUES (1798819838174309, 'forwarded:1', '\x28b52ffd450001fa01650700124f2b1e604bd801d02e8e1edd6067db4d4331ec041db074b7d94df94905002507039c4ace1c0eebc0201030de6a5cfd88419d6c4e62ff67eb65640be9dabba2bd33efa303f010b0dd8c86d080e4c8914e65a289a88ef2a3a58d505a51790c37d718118d93524d9fc661180c382c160e45622dd0141812128a235ba5b54a2e3fc5524a37bcb5667eb1f57274fb46d38b23b39356c42182b100cff0ac0f9eb25bfc151ebb5cb77e5e4b7f6fbf4a2b2c291400815906f7d6f9ad331c9139bc00942730af6f3bafb707a75baee056770d489c2721f2154504c06166c2f16037e2445dee49b8f3a0da1e64d42d2be934fdd2');
INSERT INTO gateway_audit.records VALUES (-280928181976454, 'forwarded:1', '\xca91c1978c81b20688a80a');
INSERT INTO gateway_audit.records VALUES (-181352778017125, 'forwarded:1', '\xca91c1978c81b20688a80a');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xca91c1978c81b20688a80a');
INSERT INTO gateway_audit.records VALUES (-12637099864958, 'forwarded:1', '\xca91c1978c81b20688a80a');
INSERT INTO gateway_audit.records VALUES (1798819838378176, 'forwarded:1', '\x28b52ffd6501cc04ad0a0012573c1e506bd801205089199bb8a0a51e30411a240d90dd7437b9f1f4881956d8039947deba67eb1e4f6376fbb47eb125afd448eb90bc42a3696d8efd0e538737406052b392f0dfb3ac68a9f5a48552bd94204d728fd85bb5be246c1c4fd74daf30d594ea6b39b3297cbebd52d40e43ef756b463642dc7c3b3b2adc36f59eb4d68ecb6e0bca6580870065deab83863becb08311130f6c547293f96463b008c252a7a8b577577b50e64988682008061402050e0a0b0dc6e215ae121810168c06323aff04df0ba973d0ebecb53afd16bf1bd3d4cab8dd777426ec127b8ab33a2b3ec8d1155f35f65510ea326cad753b855c950f9a200082a982cb094ee407aa89062ca0c89421340f812b95002eb1a40015092281d54a7fb5b7f1ad398e4819b21f4dc13f317382f8feb6f37c7b70bbe54a6ec9c082a47fc9e43b8a0467c2d0cc84e3c16ec489badc13ee01cc6c1854db838cba6505502994be');
INSERT INTO gateway_audit.records VALUES (-275043134452481, 'forwarded:1', '\x8083da978c81b206ea8c0d');
INSERT INTO gateway_audit.records VALUES (-184202912350781, 'forwarded:1', '\x8083da978c81b206ea8c0d');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x8083da978c81b206ea8c0d');
INSERT INTO gateway_audit.records VALUES (-115992800426428, 'forwarded:1', '\x8083da978c81b206ea8c0d');
INSERT INTO gateway_audit.records VALUES (-12637099864958, 'forwarded:1', '\x8083da978c81b206ea8c0d');
INSERT INTO gateway_audit.records VALUES (-11273440405432, 'forwarded:1', '\x8083da978c81b206ea8c0d');
INSERT INTO gateway_audit.records VALUES (1798819838641971, 'forwarded:1', '\x28b52ffd4500015500d5040042091d1b70c16dc03014554f9ea19150166055f79d99444994545e57c59b38810081eeaabcc3220d1a347b3695693ccb1fc932f80040492cc8f14a1e42911cc87296f97f3adf2b9dfbe94b7c3d6eaf6ebf0ba88d1357133a480d2303d3504948bcc4db67ab9bb73f3bbac5dab79cf416273ba42b1b2b0b0b00557bf0a7e54c69c9408be85c14119889cd83dd881375b927e1ce836a7b9051b7ac239ef62e');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xe69cfa978c81b20600');
INSERT INTO gateway_audit.records VALUES (-57195676056651, 'forwarded:1', '\xe69cfa978c81b20600');
INSERT INTO gateway_audit.records VALUES (-12637099864958, 'forwarded:1', '\xe69cfa978c81b20600');
INSERT INTO gateway_audit.records VALUES (1798819838933685, 'ownership:1', '\x28b52ffd6501dd07550d00225d471a700be89c681e63aba21112c9f72a70fe92ec263b497cefffdd43c75aa49af3e6799eef2f9b835c8de3f17da492e4e1cdf8946b4da63fe9d10db912cd23dc5868e6dc0489b631f43fa43dea846593b6eae890f1c4aab4aff0c3436cb9611bb6ffbee1956d5f17362318120a0b2681895685ad9c8fc3b4492bb2439ac6d1241e5f48af949dbb7215759bb6c7c9b5ccccc95b875e7cb1ae2c49161820a4ad735af2f893a408efeed1ff3bf92149370ac9d33c39fc000f02c9bc46080d565451059f2b178ec6ed9bbd8dedd6ed5c9b669c01c5602100294121f1a73fcc3f9ecb71849881843948283898362ddce63d4ee51c21359954e8852eab6fcbd9efbcaab768449421d608acc88ab84ee3b0b7321ca97813b2fda472d8903d2a3a5e3a2010030827200731cb78c0639d01c912d2d0d26e9000d2e9990f890fa4321ef25825d80ec7283730c379287279d0e0890f29cee2034939ecdcde39e669d90f06017a67a748e8a0b1ad0f23913a547c94e87c240ebe08ae0e31ce1038f018c0e4b16b811cbc3a06bc85a12773244093e8ca071c5c20c3389f32711d0a894a8e485833a6da0e32ea9815aec43237');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'ownership:1', '\xeaea9d988c81b206948d1a');
INSERT INTO gateway_audit.records VALUES (-274565314122825, 'ownership:1', '\xeaea9d988c81b206948d1a');
INSERT INTO gateway_audit.records VALUES (-231672471865971, 'ownership:1', '\xeaea9d988c81b206948d1a');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'ownership:1', '\xeaea9d988c81b206948d1a');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'ownership:1', '\xeaea9d988c81b206948d1a');
INSERT INTO gateway_audit.records VALUES (-193698388627095, 'ownership:1', '\xeaea9d988c81b206948d1a');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xeaea9d988c81b206948d1a');
INSERT INTO gateway_audit.records VALUES (-151331379349158, 'ownership:1', '\xeaea9d988c81b206948d1a');
INSERT INTO gateway_audit.records VALUES (-149955826504716, 'ownership:1', '\xeaea9d988c81b206948d1a');
INSERT INTO gateway_audit.records VALUES (-63582715066489, 'ownership:1', '\xeaea9d988c81b206948d1a');
INSERT INTO gateway_audit.records VALUES (-15465426296471, 'ownership:1', '\xeaea9d988c81b206948d1a');
INSERT INTO gateway_audit.records VALUES (1798819839040794, 'unchanged:1', '\x28b52ffd450001dc005d0600f24b241e6069da01005b0bd361406b944d6379218240fae63285b12e6ec820cec0278685927ce25f9050704529004599119a0201cd99339c07d9a04ee305963f92f8c43ff51022ebc11838381c335820ab8fcc5f3416531eba893c01b248705da5eca9f92c53846ddf4b6d9df49656ada6623cc63edd64fa200e110803f00ccf7861daf664dd636d0f952957b5e64d6bffbd5b2a12004e64fe780f1ebc5cf5ae0532c4e5a5ce31e920f8c4e0e23530e28554a5c403ed1adbdb2188eba285a8cb3d09771e54db838cba650515b4aaf7');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'unchanged:1', '\xb4f4aa988c81b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xb4f4aa988c81b20600');
INSERT INTO gateway_audit.records VALUES (-80770737130510, 'unchanged:1', '\xb4f4aa988c81b20600');
INSERT INTO gateway_audit.records VALUES (-41249241448525, 'unchanged:1', '\xb4f4aa988c81b20600');
INSERT INTO gateway_audit.records VALUES (1798819839185618, 'ownership:1', '\x28b52ffd65014803fd0800229131215069e20040a94e64600c870ca8926d2d682233c62cb244495b8678609b99d9a7069c37476893a6c9a5248e80a3b9e61c63098c03391a8a04865b06969260cd3c5abd4a7d58b2fef562a2d5d8ce5a7cefa35bcbe54a05683856a9743c50b84993461dcd367cf6cdf97c2bf7995ba5e77fb587864038282e94852196f0d34d1eabd5ab8f41d12820402c1667b0280b8e8f5213abf41adb3b0b91dbc5d46e7836f9a4ec3d8df6da695a913c922ef0c427aaa3afa93cdbba14feb0858fd1626b4ff09d25ed120b1e0001b3c0785243a001bcab41e69a0bf2e611242023c38082f410882f83e8bc05717008822b0662dc02c1d1bf0680716a70c1fdf22ae0027de7d1db0c502f5d152f07b56b6c715db41075b927e1ce836a7b9051b7ac784443ca');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'ownership:1', '\xa4cbbc988c81b206a4e107');
INSERT INTO gateway_audit.records VALUES (-211440092505507, 'ownership:1', '\xa4cbbc988c81b206a4e107');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xa4cbbc988c81b206a4e107');
INSERT INTO gateway_audit.records VALUES (-115778147247072, 'ownership:1', '\xa4cbbc988c81b206a4e107');
INSERT INTO gateway_audit.records VALUES (-35984221067131, 'ownership:1', '\xa4cbbc988c81b206a4e107');
INSERT INTO gateway_audit.records VALUES (1798819839238484, 'unchanged:1', '\x28b52ffd4500010f01c50600624c261f7049db1089b44db482d66b7c5aa259b0fea35a487253520eee00a37ac2790187060076efbc03853468d0b83ea3616d46849e47dffc459f08bd277c051289692cb6b4b424041899cec65a20187b89d2144b9465180c16828145b2126b8d15346581a13cb88dbc157f4ba1c81dc67cb8bf4e1991363eea3fcb9c6a7e0fcca313917889e7ac89a854ad18af6b7ce4dc972f2584ef78627cd40714000fc4c11308ae0a8871040487fd1a0048ca0203e0d7abf035af55a2f3a69ef55e5aa7357ab02e475757ceb96e5488badc9370e741b53dc8a85b5680ebba21');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\xa885c3988c81b20600');
INSERT INTO gateway_audit.records VALUES (-180139363968912, 'unchanged:1', '\xa885c3988c81b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xa885c3988c81b20600');
INSERT INTO gateway_audit.records VALUES (-147040706364124, 'unchanged:1', '\xa885c3988c81b20600');
INSERT INTO gateway_audit.records VALUES (1798819839472795, 'ownership:1', '\x28b52ffd65014303bd0800b2902f1f5069db0048538e7e543562b326ca25c964a6db647757e49659c86c3333fbd4682173f4e8cf0db28230020cd6140724310ee3408160d0960156102a117f30155168b9b56466782cf53a94ada748eee92a84da26c082a14aa51f41c20d1a34eaa89b83ff51ed796eaefd5aabd2afd4c00e0b435e81b2f4176264713b6b61e3830b844423bcb4c4a22834db4e446fd49f66f2a94e7acdd6b9a4139ba2448b47c7a7d93cf047bac0f18ea79613a47d707793639cec3132bdf3d6db6c4c9c1d1e0001b3c0781243a001bc5b41e63a09f23610241b23c38182f410880f83e87c0571f00782ab05629c02c1c1bf0680716a7081fdf22ae072be1ee42d01a697ae889703da35a0b82e0a89ba1c9170674cb53dc8a85b5653220b78');
INSERT INTO gateway_audit.records VALUES (-199663111861204, 'ownership:1', '\xb6d2df988c81b206f4b007');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xb6d2df988c81b206f4b007');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'ownership:1', '\xb6d2df988c81b206f4b007');
INSERT INTO gateway_audit.records VALUES (-129641148533328, 'ownership:1', '\xb6d2df988c81b206f4b007');
INSERT INTO gateway_audit.records VALUES (-111701032009815, 'ownership:1', '\xb6d2df988c81b206f4b007');
INSERT INTO gateway_audit.records VALUES (1798819840486340, 'unchanged:1', '\x28b52ffd4500017102ed0a0022964021506bdb330d232a307b2082cda51dc4f63c3aafd04b929b96925f3cf46e16d18101de9934e7f15cc2f11c4e46688ac7e300f18de61908671ccf53f807d158b0c7201830102878e7399f14e5d2c9db296c6e17a267c65c54c3e54cdba952fae2db89d1763b47ce9747edb590ff19155b1c3d1b970d2f808784dd5b316141955452f16d550a5aa46466bb3bf21c084212dee3905f88a3f1484098c4798de69f2420493405a3597014998cbc2f4b49b5ba5f86527b68d67d73b6286d23a534d1f00b0786390d8de717cf63d885977db452b6e2424ba16a624cad16bb354eabad4d9c99bb4a3293cab41a68a226faa75a8cb1c5943db6a5166e5b8c8adcd1b5f6eb5b061d00c12d73a0958994971e9791cd60261b4f99cc651e480fcc67a0790744e709c8c1fd972bfd1deff9ab1b14049fac448e07a538f512d6c4628a192c5ce2d7c76b8675195b2144c875a342d4e55e84eb0daaed4146ddb2027cb8ce2d');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\x88afdb998c81b206c8ac1d');
INSERT INTO gateway_audit.records VALUES (-257631094845946, 'unchanged:1', '\x88afdb998c81b206c8ac1d');
INSERT INTO gateway_audit.records VALUES (-213244007703526, 'unchanged:1', '\x88afdb998c81b206c8ac1d');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'unchanged:1', '\x88afdb998c81b206c8ac1d');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\x88afdb998c81b206c8ac1d');
INSERT INTO gateway_audit.records VALUES (-72536518930781, 'unchanged:1', '\x88afdb998c81b206c8ac1d');
INSERT INTO gateway_audit.records VALUES (1798819840433809, 'ownership:1', '\x28b52ffd65018d032509007211311e506be3e3b29819d7180188223b45ce98d9ea6ecadfcf45f1c08859a66302cc89dc6de61d62a9411c0287bf8240618ee46028100e7e71480da2930f0f621ab3f7baa82e7e95144d85fe59287929f47bcce9011a47eeea5541c2218618b278d690d37a7ad6762cb98fb957db4e80df2b5b5a7b2262e58682ccfb2e88181575df81e1130d0963d1182cfce2138b46014f1e7c94d8f42aa1d475c759ac8da5eec9c9d321cacb5d442c13bb446fe0acce6ad13baaf7e96e54784c29e44c96e77295b928366f200001b3c0786245a001bcfb45e63a2ef23615400d91bc050ad24320be1ea2f33ac4c16908ae6088712f048e10620018a7062ed820bc0a70c140e6f1d819f0778623d6496c08b697af96d770e2ba6821ea724fc29d07d5f620a36e5901c589ad32');
INSERT INTO gateway_audit.records VALUES (-205226885816440, 'ownership:1', '\xa2fad4998c81b206b4dd07');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'ownership:1', '\xa2fad4998c81b206b4dd07');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xa2fad4998c81b206b4dd07');
INSERT INTO gateway_audit.records VALUES (-143416607289111, 'ownership:1', '\xa2fad4998c81b206b4dd07');
INSERT INTO gateway_audit.records VALUES (-102912205538099, 'ownership:1', '\xa2fad4998c81b206b4dd07');
INSERT INTO gateway_audit.records VALUES (1798819840674030, 'unchanged:1', '\x28b52ffd65014204c50b0032d73f1f606bdab06ec6aa22f610985eda7d02bfed82803c496e4a4a4aeb274148e21cf9472a2fd6d0160ba4683445d18da529b045ada3163b15721eefa67365f8d47a3d442d32eef554edf59cd479b3a94eb9d31d677ccc1172bf89a837b70dd293f955cda2c4c8aba368e1e12b7408327c98aea7b9fd6af5110e2c413496a6c01637fd7fde78228815fbb5f1d4e0b9d3c98760f6a5a35c9321808700763779090c79e081872b332a0b0d51349ac2c808048525ad71700923a11407068291a8b6201018604a5316962cad41975759a74793973a9dcb7cbe3747cfacc59f563ac9ab7cb20fe40466c26441e2259e2b4c37cb9e887cc80b9dffe14ba9f716b9ea44902800da2d5371ca2b6412f7a6dc73d73c0014d78838855736000da08f8cf0f4007ff89b84fb4d0cf892c1c00ae18d408006b94304f1a1b6d25d5b25904b0471ebdc6d612143960101509cd0bcb7ed3cdb1edc6cb9195b0d80e5c944318011483b26b8614c3892eb4685a8cb3d09771e54db838cba65051f633b99');
INSERT INTO gateway_audit.records VALUES (-208339748216470, 'unchanged:1', '\xdca3f2998c81b20686ef12');
INSERT INTO gateway_audit.records VALUES (-207331847801178, 'unchanged:1', '\xdca3f2998c81b20686ef12');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'unchanged:1', '\xdca3f2998c81b20686ef12');
INSERT INTO gateway_audit.records VALUES (-174403248637020, 'unchanged:1', '\xdca3f2998c81b20686ef12');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xdca3f2998c81b20686ef12');
INSERT INTO gateway_audit.records VALUES (-168066316393516, 'unchanged:1', '\xdca3f2998c81b20686ef12');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'unchanged:1', '\xdca3f2998c81b20686ef12');
INSERT INTO gateway_audit.records VALUES (-75580146588988, 'unchanged:1', '\xdca3f2998c81b20686ef12');
INSERT INTO gateway_audit.records VALUES (1798819841222782, 'forwarded:1', '\x28b52ffd65019c0aad110042a55d1e6069d801108d32ab2dc200d0efa60468083a402e239becae5f09c2061601000d7d4d56198fb0ee9aed42f187a6f1329754ee282fea61e585bdec142d73e8283ddb5b16dd15ad4622388a06b6923ec7247eabc8897db947ce8c5d317b18f42c3cfb8594b5f4e02e6dce83281d181e25180921919060a4c5e2cfa1bb492a4aa9f10cd4626aed6797d2bb31a6a85abdd6d5a6b5ec60545ccc71a09b666e93e4e4dc629e69e4fad0419dee895d8c6daa1caa759aae14ef5259bf556278b90415db7dcbdabac164257df24654e850d729d25a935e8918dd1f967d9b4ad8302f0d3c82c181c1a78622c1a4d4b796dc850f2f74a0a94daa65e9a850ad91cd55d7592f4b6afccf7ffdfb7af3a652bf96f94e65149db982001a4e8d78220e0905092d85af0a144a23f13cc421a1a1f05d4ec41123460a5e00fa8385c1c201622402c6c102a626a6356d7c65d678ddb556b3633142da0619375e777426a6083b049fc0599d55d9fbd35798cdb64e425fe79cd6a6739df2a8c63e4920c0e204b47618c407aa04078888ba3b742e03c3e28a0ce604689354507ce26f7adef3d588e54380d044713e9eb5bbe95842f564d302a7f092a7334f9e4eb495384e42378459978483ffade3f03d8850b4f1011221943ab3793c1ca5d2dcb19427e63917ab3e8be68e518788cf796475c954d55dc775e6b8610e0f411645e9b123d0998e842641056ea1e3391f121fcbdc3f9ec17ef5041301f0e28a0e04e8325e149e556992229a624ee61872252a44857b12320faa7d905177ac4eaee56d');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'forwarded:1', '\xfca1b59a8c81b20688f03b');
INSERT INTO gateway_audit.records VALUES (-275682597471135, 'forwarded:1', '\xfca1b59a8c81b20688f03b');
INSERT INTO gateway_audit.records VALUES (-266998598269277, 'forwarded:1', '\xfca1b59a8c81b20688f03b');
INSERT INTO gateway_audit.records VALUES (-253557346329623, 'forwarded:1', '\xfca1b59a8c81b20688f03b');
INSERT INTO gateway_audit.records VALUES (-229817948016751, 'forwarded:1', '\xfca1b59a8c81b20688f03b');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xfca1b59a8c81b20688f03b');
INSERT INTO gateway_audit.records VALUES (-191815401251485, 'forwarded:1', '\xfca1b59a8c81b20688f03b');
INSERT INTO gateway_audit.records VALUES (-184975257918340, 'forwarded:1', '\xfca1b59a8c81b20688f03b');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xfca1b59a8c81b20688f03b');
INSERT INTO gateway_audit.records VALUES (-155564083784175, 'forwarded:1', '\xfca1b59a8c81b20688f03b');
INSERT INTO gateway_audit.records VALUES (-106788050031036, 'forwarded:1', '\xfca1b59a8c81b20688f03b');
INSERT INTO gateway_audit.records VALUES (1798819842688051, 'forwarded:1', '\x28b52ffd4500019702b509008252341f6067db00001aaad62a3ad0886ea16d3b28086e9b889232e57c329e0681e04e8403b4f2a0d475501ef787a1680cad19c6f442814094a68e24e2b4df63d9c9e15a7b99895e4358f98dbefb7c329f64c86fca4a9222e596b23ad66c4f69451dc2b4192a241c180b93300e03810c240c80a47ef4f8c3501c0a9b12ff0e05bb47177f6d08963e189ac2225a08b11e3f78f0a47cc32c0983665a805916dc52a208b9d3d2dba6c8ad94ec7d513b7eb2e35121e4fd9ecff7c01ffc80e31d2f35c6ce45dca6e9b6af6eaddc5309f6294a4309c22d2300a65ea7e6153d7003cbab804c726e6504ef222e65c139b8515303802b04207d60f604e681bdbad32b06c7ee893d08b0ba9c992ebad3954386b8a6b4335524941365e0234c5913666b6efb4c18954c4690eb4685a8cb3d09771e54db838cba6505aef76af3');
INSERT INTO gateway_audit.records VALUES (-206345974301038, 'forwarded:1', '\xe690e89b8c81b20682dc03');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xe690e89b8c81b20682dc03');
INSERT INTO gateway_audit.records VALUES (-151611570309327, 'forwarded:1', '\xe690e89b8c81b20682dc03');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\xe690e89b8c81b20682dc03');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\xe690e89b8c81b20682dc03');
INSERT INTO gateway_audit.records VALUES (1798819844715994, 'forwarded:1', '\x28b52ffd4500015d022d090032d1311d70377500638822047aa33ab28d2de16b55e1c86e6e528637bffed79a2f84835e3667598189c12799b37c94d1b2336b52d728f9afa78e93d553f98b3ab591cfb7fc20de07e140352bd1f0d0801f13ae1467a941eaacc0c41868f1104ba1523208b10213e363c21911220a48294a81a01d862f45e9947c3329d06505c6c242c80f5ba3464de28d2de0215e00713050eb8ed5a8bd6295eb382d55439dde9fd2edaeb5ed5723e5072d37dd4c97f902ace66aa6f6f8dfe2f4ee9c8f9bca6dddd9d4d1f9d66bc7470b1f00438400892fb3c03c9fc2c54c7d3cc50897829c58d902ee7a10481240a519f4914740417a08e203b7ab9b0085d0b475002b0163cb5ddd3d05c1e48a26ccce2496993008995880493290eb4685a8cb3d09771e54db838cba65052ab73e8b');
INSERT INTO gateway_audit.records VALUES (-280632731174283, 'forwarded:1', '\xb4d7df9d8c81b206a4c202');
INSERT INTO gateway_audit.records VALUES (-250864128791415, 'forwarded:1', '\xb4d7df9d8c81b206a4c202');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xb4d7df9d8c81b206a4c202');
INSERT INTO gateway_audit.records VALUES (-85981992951654, 'forwarded:1', '\xb4d7df9d8c81b206a4c202');
INSERT INTO gateway_audit.records VALUES (1798819845388181, 'forwarded:1', '\x28b52ffd4500015f022d09002251321e6087ea1065ac5efac07bbc22692603241d0694db125992e8c6aa4bc2c430840356e830d6a7d1a680628100786e4898d15a5d289d2babee533ab6a28e89b945d4bcb83a71729e08076b9b798a5f90e55fc399a3153bd9ddcc924010fe16cf1c8afba46d664920ff1a0e790be35030873910b8a278739855aa151305a9cd2cefc0983b353d79f228a4cf0d09e307180b83a54e61cbfe0b2d644a725cce8bbdafd0a932a6fe2a152d943a1dde96da5a0334511355ba65d5cf927408d14a16bef2626ee131619d0abd4a1e00c06b80112140e5cb543059a87036533350314ca6206c56361bef8a8e8f1c01b5a5a921340fdcae6e021442d3d601ac048c2d7775f71404932b9a303b935866c22064620126c940ae1b15a22ef724dc79506d0f32ea96154dde5b47');
INSERT INTO gateway_audit.records VALUES (-280632731174283, 'forwarded:1', '\xaadeb19e8c81b206868503');
INSERT INTO gateway_audit.records VALUES (-238739581970902, 'forwarded:1', '\xaadeb19e8c81b206868503');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xaadeb19e8c81b206868503');
INSERT INTO gateway_audit.records VALUES (-85981992951654, 'forwarded:1', '\xaadeb19e8c81b206868503');
INSERT INTO gateway_audit.records VALUES (1798819871448952, 'forwarded:1', '\x28b52ffd4500015d01e50900f2533e23306bf43010d2c68540fd24efc12fc95cf3ef46fc3afa19419ab69fb07bc180811506210011fe20b77bccbad25bc7fe85a02b71b934f7c8d1bcf5aea4e1fb0b419d6b2746c34a1624fd4afa71938e59b6e1bc1861b30624ba6cee91dd6a14101406058d3370a0487018120b8a2641a0fead12f888cec5337f921e6aaa2a5223ab6abdcace8852bfb88a713cd443a68352bfb88b5952b5f3a795acbf1f391af59118ce5ba93aec4fd21d3aa61b376e51e90068d6488a5468fa87a94614f79cf24e1786cda853c9ba97c71628150621e82d14a292a14ba948d8f831dc0ceca69935b3e83d9fa52384ccce9e87267b9e7ecc9d84ec895379946715003507e2943cc98ce0b390d53683e7f744d008d0bedc39f3ed90e50e35b4953f9c20003ca2abd28414d144ccc9640cb96e5488badc9370e741b53dc8a85b564dd48603');
INSERT INTO gateway_audit.records VALUES (-266998598269277, 'forwarded:1', '\xf0fd9eb78c81b20600');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xf0fd9eb78c81b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xf0fd9eb78c81b20600');
INSERT INTO gateway_audit.records VALUES (1798819877657594, 'forwarded:1', '\x28b52ffd65013004250a006293351d80376d801df8b7dbc78f6e3b89a874668c68caa4cca44c239e2d565e1805413503f20a43b238b44758494f83ed7fa190b3cb48739bd5ebca864775fd78d10f69dadbd5d029fe8152a6936e363d8fe15465446c4fd4d281d8b2d5fcf7f899ba3c7ccf9bf5f9eb61eb089050fe91a318a54011284a40e263768d92200cdb8df210069d6e76f5601a25591c123352230d1a347db2700a09f20d49203f80240ed4f2da56c95bd92d4abf77b6c734fd255ebc67754aecc566369d46a6815220f112af9735c79654ad67d730d7ad1f7bbd481dea3a8abb052500e70ab4b74506722ba6c22e3c00943b16270f3264de08512602badb195e9421681e688ac159a039079471841715092279783bbe98119d7b760dc25e2e5793dbaf72e590214749230c89b8bac48bc2cbaa342145341173321943ae1b15a22ef724dc79506d0f32ea961580de1cf5');
INSERT INTO gateway_audit.records VALUES (-237741967122559, 'forwarded:1', '\xf4ef94bd8c81b206e4e606');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'forwarded:1', '\xf4ef94bd8c81b206e4e606');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xf4ef94bd8c81b206e4e606');
INSERT INTO gateway_audit.records VALUES (-30723014513204, 'forwarded:1', '\xf4ef94bd8c81b206e4e606');
INSERT INTO gateway_audit.records VALUES (-26888406216198, 'forwarded:1', '\xf4ef94bd8c81b206e4e606');
INSERT INTO gateway_audit.records VALUES (1798819880154111, 'ownership:1', '\x28b52ffd45000113010d0600824b211c80076d00cc969ea8233ad74b7232960c7f92dc9424644b402680a917000901b95b5e050727468cec954dc2f7b367e28dd99cd96c49fc3709346040601d8ca39faa4fe8701fe55b433a18e848048781d0c8349abe2d5f89786abb6435e2aba2d1522a9a5bc5a2776257f80be502b7bad5363ff1d116064f6939d7e9cbba35146598e98817130013c4c11b08ae128871080487fe1a00c6a9c105f4cbab808bf29df16e5e10bd7425bc1cc8ae91c575d142d4e59e843b0faaed4146ddb20296d31577');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xfecfc5bf8c81b20600');
INSERT INTO gateway_audit.records VALUES (-171905469408324, 'ownership:1', '\xfecfc5bf8c81b20600');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'ownership:1', '\xfecfc5bf8c81b20600');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'ownership:1', '\xfecfc5bf8c81b20600');
INSERT INTO gateway_audit.records VALUES (1798819880264800, 'renewal:1', '\x28b52ffd4500011101650600b20b221c80076d00cc969ea8233ad74be4191d51fe945c9224644b4031b0a917000901a96a5e050727468ce8fd86a4def9ec9978dbe5efb29a49fc350b68c0a08075308e7e96f284886da2ece94907031d89e030101a71a395b7e52b1189d236598df6aa68b49405d994f7c6277686df602e70ab5b29723a87e06c6352e5b153698b2c3d44d4598118e105170011c4c11708ae0e8871060407fe1a0002e16235384b7e79157802c71ddf19ebe605cf4b57c0cb01ec9a645d2656080172dda81075b927e1ce836a7b9051b7ac91e94d2e');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'renewal:1', '\xc091d3bf8c81b20600');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'renewal:1', '\xc091d3bf8c81b20600');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'renewal:1', '\xc091d3bf8c81b20600');
INSERT INTO gateway_audit.records VALUES (-57575097239309, 'renewal:1', '\xc091d3bf8c81b20600');
INSERT INTO gateway_audit.records VALUES (1798819839604472, 'ownership:1', '\x28b52ffd4500011801350600c24b221d6069d8002f3d3c63ab10d8a7cd6ba5de279d9944991af76b50a8354d15000b0187685e060927262678b81a296aa8fabfa8a53e53d1e6fff10c68e0c060a5581c9b0c253b7acc868a6d0e10148954b0472238160a8b74cde5eb7b9dd9295c73b5280f65ac395db1bcf2b4ba1035848f3017b8eb2ef4e5393ceb21acf44f2516af0ce7d60faf865102130018c4c12508ae1c88710d04c7ff1a00e4b1a105f9eb55f5c51bfa7aad37cfa25eba2a5e0e6ad7d8e2ba6821ea724fc29d07d5f620a36e59013c7b1737');
INSERT INTO gateway_audit.records VALUES (-211184562318628, 'ownership:1', '\xf0dbef988c81b20600');
INSERT INTO gateway_audit.records VALUES (-200820548650040, 'ownership:1', '\xf0dbef988c81b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xf0dbef988c81b20600');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'ownership:1', '\xf0dbef988c81b20600');
INSERT INTO gateway_audit.records VALUES (1798819841438057, 'forwarded:1', '\x28b52ffd6501a40785120012e7661f704bda0092afad665ca5d8ed5776cb807e15471365522625452d6cfdbf9b2c06216c1211a4588b3f83592b3dc8df496f99faa5567bb9871da7598989296d2e6272a4d86a7ed2a73afef46b0dedf9c23de3086d3b5396457242549155738a06832b8ba5a57872e1e6adaaba5ebcb71832d796e2efd1ee44544d4cc39f5e99b16b06a14ba37beb97b9b568512565ed7d7c64c9a45feaec6c55751f6d2635b5bf7c691c01c7ffd28ee458f084c5116098114d0e864201a74456133339188d83740e6b92028ce5d9a2f81eb5ed09b5ae5b4e748fd6ded2f4978e3a6b547767e339a9efed153a9e85ce314b74ccbe874dcd793686de3f1d087b04a5e19704c31d120f8f90601c281a89847d63f16b79a2a10c1cc9b1a030fc178883455134187c8121913d827f024ad6d4da8a501b2dcb93e6d6b2ba546ccf8db76baa29c3af00228e076705cb2f0a1847c0b1dd9ca7d090082288b431e61cf6dff0c5acc01bf862798445717894079551734bc79a51777ef750133bb3880c63d2848ee15683e42698092741e2255eb7ced5b0f5a8cd434d7eadbeb74ee32d940b29de442080420920687b107de34fa21d02602c265405700d5704bb0970ee3d73d23ce27ecc5768c85f225b21f7f1442329e904d40a61ce01749115cafd0e98cec170f181b0fc5bc10dcf741b08d2cf3b1f8cd924849161d84f12cc9d38cc5d0674296ba086dd69c774535320dc6b3e243e66339c0dddca9685b75360555aacc4a979a2f66c5c0428679ef0c1fde290ef64bfea4cbeac6f6f5f1e19d81baf6058b38c4cd618721515a2c23d09cd836a1c64d4092b95c49c3e');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'forwarded:1', '\xd2c5cf9a8c81b206a8b818');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'forwarded:1', '\xd2c5cf9a8c81b206a8b818');
INSERT INTO gateway_audit.records VALUES (-201998371722241, 'forwarded:1', '\xd2c5cf9a8c81b206a8b818');
INSERT INTO gateway_audit.records VALUES (-186266939099582, 'forwarded:1', '\xd2c5cf9a8c81b206a8b818');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xd2c5cf9a8c81b206a8b818');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'forwarded:1', '\xd2c5cf9a8c81b206a8b818');
INSERT INTO gateway_audit.records VALUES (-104593184357696, 'forwarded:1', '\xd2c5cf9a8c81b206a8b818');
INSERT INTO gateway_audit.records VALUES (-97910831868428, 'forwarded:1', '\xd2c5cf9a8c81b206a8b818');
INSERT INTO gateway_audit.records VALUES (-23850930767672, 'forwarded:1', '\xd2c5cf9a8c81b206a8b818');
INSERT INTO gateway_audit.records VALUES (-21451225610938, 'forwarded:1', '\xd2c5cf9a8c81b206a8b818');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\xd2c5cf9a8c81b206a8b818');
INSERT INTO gateway_audit.records VALUES (1798819841586263, 'forwarded:1', '\x28b52ffd45000197024d0900e290311e6067eba07414f7df344605eaa88d08261d06b49808a529be36744930f0098403b3280488244998651482e4091c8b83e290300563407a3ca71ccbc1eb87b539b7600fad276d4dceca196cbc0bd06fe8d170ec513f173939828998fac44b3830c953cc32032ca1988281fab82eb3288eed66454501427d522194baccb238b8529c969e3c791aa90179cc2dcf215e62c0ad3fa964d79e705b62e8fd8bbaaa212b4234350d6f57f5dea3bb52172b80266a627f42beadbef24cf4570c1bf3458570c3df86f43f0a2100bfebe028395f4b39829f6620306b76e100a9e858a5186491bc11ab20020c5087203e8d571f6ac588d03dbb06613797abcbed97b972c890c3a4118a445c5fe245e2e5b226ccd6dcf699302a998c20d78d0a51977b12ee3ca8b6071975cb0ae8cb2086');
INSERT INTO gateway_audit.records VALUES (-199658070558373, 'forwarded:1', '\xaed1e19a8c81b206ccf106');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xaed1e19a8c81b206ccf106');
INSERT INTO gateway_audit.records VALUES (-26702865969497, 'forwarded:1', '\xaed1e19a8c81b206ccf106');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\xaed1e19a8c81b206ccf106');
INSERT INTO gateway_audit.records VALUES (1798819843459354, 'forwarded:1', '\x28b52ffd65012706150d006258441e70a775204243c9a846649a95bffcc47f55e19e98de9494c12d9effb19e080009be7dd6fa7596472670b8b7bc83c4c11099c0f1bfd0f7723fcd1e730e7d53a4b1744c55f2f1caa95a52c64dbd3011f1a0015f4468a6f0bfc73b15062ac681c544340556ea3017062ac68b08cd887049105330090173886740cbfdd1ba9f46ae47d93d1de6eee5eefdaabc7f1752abbd47a97bac7c943c19e94ee6c75b7528808457b0c4c2b817999244f88c08138729fcf7e9c240c5f0ffb4a918b4a2b3745963b2104a5decd1a3e77911093b1018967700116c79034be200716a19a3f4be9e07bf96ba962773eb742c75da87d2b26aa4d01ff642b7481bb09aabf98a9b4b6d11a7ad539b53b90ff1fce54dc55a55210e33206002080440d81d8efca9dc64c92f06977e802606910b2e5548f9e640407d65965d2aaf7b0d368482c39d2de1cd4440b91c610c21a60a98d4009d7a07062daef62c308ffa1e96ddc0702374b20c704c1d129fc05f7f2306cfe613770468cda96aee810d82ae1c32b94f2322216eb198d843b7b859b93b67ab1d67324690eba81075ee49781e54fb20a32e5801c8c7fcfe');
INSERT INTO gateway_audit.records VALUES (-265551843473134, 'forwarded:1', '\xb4a4c69c8c81b206e2b154');
INSERT INTO gateway_audit.records VALUES (-233700135080700, 'forwarded:1', '\xb4a4c69c8c81b206e2b154');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xb4a4c69c8c81b206e2b154');
INSERT INTO gateway_audit.records VALUES (-84023108956421, 'forwarded:1', '\xb4a4c69c8c81b206e2b154');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\xb4a4c69c8c81b206e2b154');
INSERT INTO gateway_audit.records VALUES (1798819844110753, 'forwarded:1', '\x28b52ffd4500017a02950a0082153d1e7049ea104128318aaf8632e20fb7e477f5b9724b3b2d25b8c9f1bfaef7028685ee64d6b2029103e931caccaab6bdd5c75fb1caf50c4fe5a713f5a76cbb6badffd94ecdba1cbf5b9c1e214ec7ae72bd3b5dbd4eb75c377e6e58f88324b2f23e3a8288f08f0813ae14c66125163c3ce04785568a940c62c40a440e028f89580ad5cbac660522c74785764498200ea52808037f055f8ad229a14d044179598111b1ce41065ba3464de28d2ee000de279f902000882ee0921f48120987a7d6f9a0d4dbe9f85bea5a9dcccdc8e7c840fb27216528a3a4a69be932b401abb99ac9dfdf3ba9e9a1793e57957c50a74bcaa91a52e7a6021f002e2501baa76681795b858b99fab28a114b05b9bfb285e6f5c09324d04b33d0248f8007d203331fe05f51af6e221442e3d601ac04ac2d7785971b0c93d56c423e6a222664622d26c96cae1b15a22ef724dc79506d0f32ea9615bb3e5ce3');
INSERT INTO gateway_audit.records VALUES (-280632731174283, 'forwarded:1', '\xc2e6959d8c81b206ec9b04');
INSERT INTO gateway_audit.records VALUES (-265551843473134, 'forwarded:1', '\xc2e6959d8c81b206ec9b04');
INSERT INTO gateway_audit.records VALUES (-250864128791415, 'forwarded:1', '\xc2e6959d8c81b206ec9b04');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xc2e6959d8c81b206ec9b04');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\xc2e6959d8c81b206ec9b04');
INSERT INTO gateway_audit.records VALUES (1798819839806239, 'ownership:1', '\x28b52ffd4500013a018d0600428c231d7009d800c8278248b02be0b4a4a3a680529e92929ba4ec5243a1620901000981b2abaf8284132346f6ca97d8fd57fa10b791fbccbda6881b90f60e73eb8f742719258c3b12da73c9a7d97d0244322c14c70081704886c381c261c14b69d8f465d274fd5c8ab5af14a1c206992be765b292c6c25ee8076e75ab4546e21d2e8ca6958771356aa93e99955f2dc71615003ac4c16908ce5e88712e040e106200e0b70623d020bcba40e04d81ccceb1b3d9ef1c47ac83d810642f5f27af31c4755148d4e588843b63aaed4146ddb2028088906f');
INSERT INTO gateway_audit.records VALUES (-213244007703526, 'ownership:1', '\xbeac88998c81b20600');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'ownership:1', '\xbeac88998c81b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xbeac88998c81b20600');
INSERT INTO gateway_audit.records VALUES (-136219101145468, 'ownership:1', '\xbeac88998c81b20600');
INSERT INTO gateway_audit.records VALUES (1798819840167872, 'forwarded:1', '\x28b52ffd6501ab037d0a007253371f6069db138d7aaf8311a3339dd45d080500279d9444999954da80da620d7c028646528d5c55ae23f23918cc37c7f1058c831c46d124bf3800a77d63fef04df29aec88903db531d72642e655165eda31257eafa81fdbe65bc97b8aa66f6fc9d0584d848d9c2671e06e959740504d2837955d77db7779aee58d899c8661e029a945122142d49a014f901c0cecf6d14874f9d68aa6a52ab9e741e1110b88c228348b472c1409babcfa892d54792c31bfccc5b794eba9d678b1c6563bf7aa5ac817c144540a245ee2b5bb828d755b96965ce7b263753e56c92e355485fc012700df08a8e040d16c008c06472cd78940c5a3721e8fe5ed5c64c20222fd065422089f2bd2bfd018fc434e580c017208ce688803801fcb180110e155e08918c20bbec96a522105521113a26253c0ceb0bd6660baae8e21ecbbf80063c9640bb96e5488badc9370e741b53dc8a85b5661540766');
INSERT INTO gateway_audit.records VALUES (-213244007703526, 'forwarded:1', '\x80bfb4998c81b206b09e15');
INSERT INTO gateway_audit.records VALUES (-197733439450501, 'forwarded:1', '\x80bfb4998c81b206b09e15');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\x80bfb4998c81b206b09e15');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x80bfb4998c81b206b09e15');
INSERT INTO gateway_audit.records VALUES (-128931115888773, 'forwarded:1', '\x80bfb4998c81b206b09e15');
INSERT INTO gateway_audit.records VALUES (1798819840114112, 'ownership:1', '\x28b52ffd65015f0335090062512e1b800974e8f9ee1bd885fa44886f674794bec96eb2d38d6c452e7c017b4bee700dbd2a6bbd4865a97962bf51966519577b3bcd97770d1bd74324a360d3eb269d6aa4a398fc350a40834032af918182912245f8929534dea51f223bb65bb773122032710c783ed3ed6bc79fd13e0dc61d7fd89cf6adba5b41e20f0c8539482420fe804058384cbcd7d2b546458b935927f5fad19e935d4ec1ecacb222954559b136604556c466130f738a9f27e97138799aa4357fe8ed8b3b6b260001b3c078c0630d1b00c3780817c4907184215f00978600ddc081d9e502aa42a49ca0792944e74d888383105c7110e336081c0dc400c02f0b467040bc8abf3c214c0edb5819ea778623d6416c08b097af91971960ac896ca1d68d0a4f977b0dee3ca8b6071975cb0a407284d3');
INSERT INTO gateway_audit.records VALUES (-277348475595187, 'ownership:1', '\x80f7ad998c81b206a4ff07');
INSERT INTO gateway_audit.records VALUES (-213244007703526, 'ownership:1', '\x80f7ad998c81b206a4ff07');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'ownership:1', '\x80f7ad998c81b206a4ff07');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\x80f7ad998c81b206a4ff07');
INSERT INTO gateway_audit.records VALUES (-131938029079093, 'ownership:1', '\x80f7ad998c81b206a4ff07');
INSERT INTO gateway_audit.records VALUES (1798819840202336, 'unchanged:1', '\x28b52ffd450001e8007d0600e2cb241f6049db00036af4a8ea4203292f2d89fea2a3a05a3e09498b789e5651606011000b814588f30e14d2a04183f4ab66751396c4004128205814864824c8010ca9fa9bb33155e76b61d0c616527aae7cba1351b0c3c2a1108a4561072549a8b186b2938e9c974eeacbfcdeb9f578ad7d5a69597f3c4a837b601e9c0389977868a5469b7075bbdd8deeebf53de666b876e6676a011300e87b70f1e5ca7b2d9021ae6eda694699c07c632cdf239a58473143804bfcfa78cdb02e632b8408b96e5488badc9370e741b53dc8a85b564fc2f775');
INSERT INTO gateway_audit.records VALUES (-213244007703526, 'unchanged:1', '\xc0d9b8998c81b20600');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'unchanged:1', '\xc0d9b8998c81b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xc0d9b8998c81b20600');
INSERT INTO gateway_audit.records VALUES (-165841177464024, 'unchanged:1', '\xc0d9b8998c81b20600');
INSERT INTO gateway_audit.records VALUES (1798819877743552, 'forwarded:1', '\x28b52ffd450001bb00150600c28a211f6047e300a00c0f36da98d653d062437c9244201429c9d43fb16de892c0c430850483288959a6801124c680189d2fb31c00a99b8fc701ab9ed6a7fc328b8180da655d3f79f234fae105b04479030a82c0ae9b6ef26ba5989c3254dd123ead433e2a9e4f44271f71f6e9af7ff1134f7c623fc68a335e43775153354cdb12be93a162435d9e031300183358734fb04100cae50a72d145ae1c32e42069842011d796781178597526a46826624a2623c875a342d4e59e843b0faaed4146ddb202c12abaee');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x80af9fbd8c81b20600');
INSERT INTO gateway_audit.records VALUES (-40999648526168, 'forwarded:1', '\x80af9fbd8c81b20600');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\x80af9fbd8c81b20600');
INSERT INTO gateway_audit.records VALUES (1798819880368406, 'ownership:1', '\x28b52ffd45000102014d0600c2cb211b8019b4016c5887ad01aecd4d3523caf1a64ca24c34f7c922b3603d000b01a97a6e070927478e68c15582068fca3d137fbbe8bb487320f1bfe6a00a1006b4c238f869cc5ba5e564b6284117863adae030145821c633e7cb5b2226533e69acb6d862bc4e836a14cbc923b942fcc4b9c0cf7ea6694f5a5da852abad66645d9ea6b2972d55ae5151160002e4e0fccb15fe8ebb5f1ce96b0008848bb3e0acf1f52af5f2842739e86e3310bd7425bc1cc82e93c08413d940ae1b15a22ef724dc79506d0f32ea96153fce1003');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xace4dfbf8c81b20600');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'ownership:1', '\xace4dfbf8c81b20600');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'ownership:1', '\xace4dfbf8c81b20600');
INSERT INTO gateway_audit.records VALUES (-21331263027085, 'ownership:1', '\xace4dfbf8c81b20600');
INSERT INTO gateway_audit.records VALUES (1798819880428955, 'unchanged:1', '\x28b52ffd450001c2000d060042cb221e70376d003c22b536441d55446ba244ab0200c0766545e4162e38daffefe1850400653e3f0384172c58d85cb1a4d403452b1048200614094316edfcacc642248c3ca4257ddd3d5b0ab55a64f8c090b6124690b445afd489fb46fd69a63aeea3d70b993b3a91e966f2d1a784b2a031fc86f380e31d8f51fd48bcd25a93a7f6409778f4920ddffe3898441d1100c27b70dee50a772d9021ae5bdae93c3101e20b78215528f100764db22e132b8400b96e5488badc9370e741b53dc8a85b56ec86ee7a');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xb696e7bf8c81b20600');
INSERT INTO gateway_audit.records VALUES (-135161030721051, 'unchanged:1', '\xb696e7bf8c81b20600');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'unchanged:1', '\xb696e7bf8c81b20600');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'unchanged:1', '\xb696e7bf8c81b20600');
INSERT INTO gateway_audit.segments VALUES ('forwarded:1', 1798819836610849, 1798819877743552, 20657);
INSERT INTO gateway_audit.segments VALUES ('renewal:1', 1798819880264800, 1798819880264800, 781);
INSERT INTO gateway_audit.segments VALUES ('ownership:1', 1798819838719851, 1798819880368406, 8883);
INSERT INTO gateway_audit.segments VALUES ('unchanged:1', 1798819839040794, 1798819880428955, 5717);
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-01 16:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 4, 0, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-01 16:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 0, 0, 0, 'key', 'oauth-client');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-01 16:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 2, 0, 0, 7, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-01 16:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 3, 0, 1, 0, 0, 0, 'address', '127.0.0.1');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-01 16:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 2, 1, 1, 6, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-01 16:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-01 16:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-01 16:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-01 16:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 0, 0, 0, 8, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-01 00:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-01 00:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 2, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-01 00:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-01 00:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-01 00:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-01 00:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-01 00:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 8, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-01 16:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-01 16:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 2, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-01 16:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-01 16:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-01 16:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-01 16:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-01 16:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 8, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 2, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 8, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_periods VALUES ('month', '2027-01-01 00:00:00+00', 22, 2, 4, 22, 1, 1680, 14);
INSERT INTO gateway_audit.usage_periods VALUES ('day', '2027-01-01 00:00:00+00', 22, 2, 4, 22, 1, 1680, 14);
INSERT INTO gateway_audit.usage_periods VALUES ('hour', '2027-01-01 16:00:00+00', 22, 2, 4, 22, 1, 3669, 14);
INSERT INTO gateway_audit.usage_writers VALUES ('2PZIDQ3KTPGW5EOP5KYX6NN5YG', 14, '2027-01-01 16:11:24.495382+00');
INSERT INTO gateway_locks.additions VALUES ('days', 1, '2027-01-01 16:10:33.687361+00');
INSERT INTO gateway_locks.additions VALUES ('lines', 1, '2027-01-01 16:10:33.687361+00');
INSERT INTO gateway_locks.additions VALUES ('windows', 1, '2027-01-01 16:10:33.687361+00');
INSERT INTO gateway_locks.days VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2027-01-01 00:00:00+00', 1);
INSERT INTO gateway_locks.days VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2027-01-01 00:00:00+00', 3);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'KKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKK', '3b3a87e8-2380-460a-ae90-75839bdbc622', 1798819838684698, '2027-01-01 17:10:38.684+00', '2027-01-01 16:10:38.684+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'migration', 'e74b2f0b-835b-4fd9-abc4-7fb24204c29e', 1798819838747261, '2027-04-01 16:10:38.747+00', '2027-01-01 16:10:38.747+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('7b245b59-e93c-4c8e-8164-c3789a74b54a', 'report:7', 'ce5364b5-cf4f-4590-8909-a28874949b9c', 1798819838924679, '2027-01-01 16:20:38.924+00', '2027-01-01 16:10:38.924+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'nightly.done', '331d5e14-b8e6-451b-a580-dd37e1bf00c2', 1798819839137095, '2027-01-02 04:10:39.137+00', '2027-01-01 16:10:39.137+00', 'cron-3 pid 4711 (started 2027-01-01T16:10:39.101Z)', false);
INSERT INTO gateway_locks.leases VALUES ('354e03cf-28dc-46c7-b334-140c1503c9dc', 'cleanup', '63b86672-ba89-4f49-82b8-d52bfbe0439a', 1798819839511199, '2027-01-01 17:10:39.511+00', '2027-01-01 16:10:39.511+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('bdb84dd6-2968-4811-9b5b-1608b5e23432', 'sync:sk-lockgw_iCA47oWLW9gJkUfdurg1cItAiOEii0Pt4E6sYl', '55cc3384-54ac-4a7d-972a-45e8139db313', 1798819840093164, '2027-01-01 16:20:40.093+00', '2027-01-01 16:10:40.093+00', 'worker sk-lockgw_iCA47oWLW9gJkUfdurg1cItAiOEii0Pt4E6sYl', false);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'report:7', '3cad3287-66b0-4c5a-86fc-600e1ec2bbfc', 1798819838831908, '2027-01-01 16:20:38.831+00', '2027-01-01 16:10:38.831+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.lines VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'report:7', '\x01000001dd68f913427a2d205976d000000000033535373563386663333739356264646100427a2d205ea6c000431990118f53072cdd68f91300003632616337653334303934306237376600427a2d205ecd6000431990118f77a0d8dd68f91300003039306162616338313261633435636300427a2d205eff3000431990118fa84ac8dd68f9130000', '2027-01-01 16:13:19.195+00');
INSERT INTO gateway_locks.migrations VALUES (1, '2027-01-01 16:10:33.687361+00');
INSERT INTO gateway_locks.projects VALUES ('354e03cf-28dc-46c7-b334-140c1503c9dc', 1798819880134410, 1, '2027-01-01 16:11:49.702257+00', '2027-01-01 16:11:00+00', 4, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('bdb84dd6-2968-4811-9b5b-1608b5e23432', 1798819840309016, 1, '2027-01-01 16:11:49.71972+00', '2027-01-01 16:11:00+00', 0, 0, '2027-01-01 16:10:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('7b245b59-e93c-4c8e-8164-c3789a74b54a', 1798819838924679, 1, '2027-01-01 16:10:37.960052+00', '2027-01-01 16:10:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 1798819839137095, 4, '2027-01-01 16:11:50.533495+00', '2027-01-01 16:11:00+00', 3, 0, '2027-01-01 16:10:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff0257', 1798819904403213, 0, '2027-01-01 16:11:43.408434+00', '2027-01-01 16:11:00+00', 10, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('0101c216-d541-4b79-a3d4-397e6053b7d6', 0, 0, '2027-01-01 16:11:16.707277+00', '1970-01-01 00:00:00+00', 0, 0, '2027-01-01 16:11:00+00', 0, 0);
INSERT INTO gateway_locks.windows VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 3600, 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2027-01-01 17:00:00+00', 1);
INSERT INTO gateway_locks.windows VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 3600, 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2027-01-01 17:00:00+00', 3);
INSERT INTO gateway_locks.windows VALUES ('0101c216-d541-4b79-a3d4-397e6053b7d6', 43200, '30bb5746-c783-a528-e3cc-7d45af494d06', '2027-01-02 00:00:00+00', 2);
INSERT INTO gateway_locks.windows VALUES ('0101c216-d541-4b79-a3d4-397e6053b7d6', 3600, '00000000-0000-0000-0000-000000000000', '2027-01-01 17:00:00+00', 4);
INSERT INTO gateway_registry.changes VALUES (1, 'c7ada460-2a73-44f8-8c11-2fc7914ec6c1', '2027-01-01 16:10:36.42+00', 'abd5970c-6625-4130-9784-0f0010a5790e', 'signup-1', 'e1534d54-943d-4f96-a4a0-39ee2fa004f2', '', '{"billing_day":17,"burst":20,"concurrent_requests":5,"credits_per_minute":1000,"locks_per_minute":2400,"name":"acme","plan":"pro","requests_per_day":1000000000000,"requests_per_hour":9000,"requests_per_minute":600,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (2, '6639797f-3670-48a8-90e0-9243d7d03a25', '2027-01-01 16:10:36.656+00', '92f25ae6-5da6-4806-b23a-cc8536b8b7a6', 'signup-1', 'e1534d54-943d-4f96-a4a0-39ee2fa004f2', 'key_fe09fa8799c7394b', '{"sha256":"fe09fa8799c7394b68b92a1847254733100ef34bc27afda1f9ef32406680e502","label":"server","last_four":"****","role":"service_role","permissions":["orders","locks.manage"]}');
INSERT INTO gateway_registry.changes VALUES (3, 'd0a49b30-95ff-4a37-86f8-7dced29d58f0', '2027-01-01 16:10:36.778+00', '06359d5e-39b0-4193-b956-49f9f7ab6f47', 'signup-1', 'e1534d54-943d-4f96-a4a0-39ee2fa004f2', 'key_3bb31a11798f90a7', '{"sha256":"3bb31a11798f90a7ef68f3e2941a245705f8744f5897e9b1aae54c55974c20a9","last_four":"7uHt","role":"anon","expires_at":"2112-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (4, 'f4dc799b-d69c-4f00-9916-bd277791bad2', '2027-01-01 16:10:36.971+00', '96f5d55c-2cbc-4532-b359-5883966dece6', 'signup-1', 'e1534d54-943d-4f96-a4a0-39ee2fa004f2', 'key_199562852c7def2a', '{"sha256":"199562852c7def2a9edaf5d72220ba916ff7e70f194e5ed753ad83709c3eab27","label":"leaked","last_four":"6sYl","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (5, '1abc2b9b-f630-4df8-acee-2eca8ef85f5a', '2027-01-01 16:10:37.106+00', '5565ecaa-3fb6-43d7-a908-a949c02235fa', 'signup-1', 'e1534d54-943d-4f96-a4a0-39ee2fa004f2', 'key_199562852c7def2a', '{"sha256":"199562852c7def2a9edaf5d72220ba916ff7e70f194e5ed753ad83709c3eab27","label":"leaked","last_four":"6sYl","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (6, '81358df5-a4c0-47f8-8433-936b24c08dd6', '2027-01-01 16:10:37.231+00', '2c581519-0d9d-4193-a593-155cab96cf0f', 'signup-1', 'e1534d54-943d-4f96-a4a0-39ee2fa004f2', 'key_2ddbbf95bd1f618e', '{"sha256":"2ddbbf95bd1f618e0de625c167c751bb26ddf0ef9f80c6095d8c69d8eb26fe4f","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (7, '2db6c970-e820-4ac4-a3b8-a4652142395b', '2027-01-01 16:10:37.334+00', 'a6aa4aa8-67e5-41c7-ae2e-efe6783a8b5d', 'signup-1', 'e1534d54-943d-4f96-a4a0-39ee2fa004f2', 'key_2ddbbf95bd1f618e', '{"sha256":"2ddbbf95bd1f618e0de625c167c751bb26ddf0ef9f80c6095d8c69d8eb26fe4f","last_four":"****","role":"service_role","expires_at":"2020-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (8, 'efcd4b2d-596e-4fbe-bcb6-ffbe8a3f49ff', '2027-01-01 16:10:37.521+00', '50d4ff18-fa47-42d0-9755-c89a69acd689', 'signup-1', 'e1534d54-943d-4f96-a4a0-39ee2fa004f2', 'deploy-1', '{"revoked":true,"signed":true}');
INSERT INTO gateway_registry.changes VALUES (9, 'db8fda36-c18a-4db6-b960-19d2b2c81da0', '2027-01-01 16:10:37.656+00', '337d5da7-1343-40ea-84a4-62947873d4b9', 'signup-1', 'b9436343-fd7b-46d5-8671-da68d7b70139', '', '{"name":"gone","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (10, 'a5b941d2-a5f7-4dc1-b896-062730ae8a2c', '2027-01-01 16:10:37.816+00', '6c1cf7b3-e877-4eb2-b636-9bf4a6d9c2f2', 'signup-1', 'b9436343-fd7b-46d5-8671-da68d7b70139', 'key_d75016419e964c29', '{"sha256":"d75016419e964c29458ce2bb460774fc063b0e4cca866de40abe37ea458ca877","last_four":"tTaw","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (11, '92ceb37e-3175-4641-bc43-7f8227a32358', '2027-01-01 16:10:37.895+00', '0165e6ee-f2e9-4ca2-837b-231a1a3fdad2', 'signup-1', 'b9436343-fd7b-46d5-8671-da68d7b70139', '', '{"name":"gone","plan":"free","removed":true,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (12, '100fca84-35e1-46d3-a0d3-02337ea42554', '2027-01-01 16:10:37.895+00', '0165e6ee-f2e9-4ca2-837b-231a1a3fdad2', 'signup-1', 'b9436343-fd7b-46d5-8671-da68d7b70139', 'key_d75016419e964c29', '{"sha256":"d75016419e964c29458ce2bb460774fc063b0e4cca866de40abe37ea458ca877","last_four":"tTaw","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (13, '13f17182-272a-457f-a5f3-b130881eced3', '2027-01-01 16:10:38.003+00', 'c51d75ef-f0fc-46f7-9420-a1df95445a1a', 'signup-1', '2fc33dc6-1116-4241-a2d5-2bb73ebf63ad', '', '{"name":"unpaid","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (14, '23fbcb88-73dd-46c8-9a5b-5ac1150d4e6f', '2027-01-01 16:10:38.104+00', 'abf4669f-139f-43be-b647-6ff96ca8627b', 'signup-1', '2fc33dc6-1116-4241-a2d5-2bb73ebf63ad', 'key_008e966e3bc5b567', '{"sha256":"008e966e3bc5b5676267f080e3b93250a7bfff5d1a467f5fd23e29899a89d78b","last_four":"TyGf","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (15, '6c38ffb1-050b-46c3-bb33-5da3a327709a', '2027-01-01 16:10:38.196+00', 'b2c7449d-c096-4820-8dda-e0b469a1d9dc', 'signup-1', '2fc33dc6-1116-4241-a2d5-2bb73ebf63ad', '', '{"name":"unpaid","plan":"free","suspended":"fully"}');
INSERT INTO gateway_registry.migrations VALUES (1, '2027-01-01 16:10:34.198078+00');
ALTER TABLE ONLY gateway_audit.additions
    ADD CONSTRAINT additions_pkey PRIMARY KEY (topic, version);
ALTER TABLE ONLY gateway_audit.lists
    ADD CONSTRAINT lists_pkey PRIMARY KEY (list, grp, name);
ALTER TABLE ONLY gateway_audit.migrations
    ADD CONSTRAINT migrations_pkey PRIMARY KEY (version);
ALTER TABLE ONLY gateway_audit.notes
    ADD CONSTRAINT notes_pkey PRIMARY KEY (name);
ALTER TABLE ONLY gateway_audit.segments
    ADD CONSTRAINT segments_pkey PRIMARY KEY (name);
ALTER TABLE ONLY gateway_audit.usage_callers
    ADD CONSTRAINT usage_callers_pkey PRIMARY KEY (start, project_id, kind, caller);
ALTER TABLE ONLY gateway_audit.usage
    ADD CONSTRAINT usage_pkey PRIMARY KEY (start, project_id, period);
ALTER TABLE ONLY gateway_audit.usage_days
    ADD CONSTRAINT usage_days_pkey PRIMARY KEY (start, project_id, period);
ALTER TABLE ONLY gateway_audit.usage_hours
    ADD CONSTRAINT usage_hours_pkey PRIMARY KEY (start, project_id, period);
ALTER TABLE ONLY gateway_audit.usage_months
    ADD CONSTRAINT usage_months_pkey PRIMARY KEY (start, project_id, period);
ALTER TABLE ONLY gateway_audit.usage_periods
    ADD CONSTRAINT usage_periods_pkey PRIMARY KEY (period, start);
ALTER TABLE ONLY gateway_audit.usage_writers
    ADD CONSTRAINT usage_writers_pkey PRIMARY KEY (writer);
ALTER TABLE ONLY gateway_locks.additions
    ADD CONSTRAINT additions_pkey PRIMARY KEY (topic, version);
ALTER TABLE ONLY gateway_locks.callers
    ADD CONSTRAINT callers_pkey PRIMARY KEY (project, caller);
ALTER TABLE ONLY gateway_locks.days
    ADD CONSTRAINT days_pkey PRIMARY KEY (project, caller);
ALTER TABLE ONLY gateway_locks.leases
    ADD CONSTRAINT leases_pkey PRIMARY KEY (project, key);
ALTER TABLE ONLY gateway_locks.lines
    ADD CONSTRAINT lines_pkey PRIMARY KEY (project, name);
ALTER TABLE ONLY gateway_locks.migrations
    ADD CONSTRAINT migrations_pkey PRIMARY KEY (version);
ALTER TABLE ONLY gateway_locks.projects
    ADD CONSTRAINT projects_pkey PRIMARY KEY (id);
ALTER TABLE ONLY gateway_locks.windows
    ADD CONSTRAINT windows_pkey PRIMARY KEY (project, seconds, id);
ALTER TABLE ONLY gateway_registry.additions
    ADD CONSTRAINT additions_pkey PRIMARY KEY (topic, version);
ALTER TABLE ONLY gateway_registry.changes
    ADD CONSTRAINT changes_pkey PRIMARY KEY (number);
ALTER TABLE ONLY gateway_registry.migrations
    ADD CONSTRAINT migrations_pkey PRIMARY KEY (version);
CREATE INDEX records_segment_key_idx ON gateway_audit.records USING btree (segment, key);
CREATE INDEX days_by_day ON gateway_locks.days USING btree (day);
CREATE INDEX leases_by_expiry ON gateway_locks.leases USING btree (project, expires_at) WHERE (expires_at IS NOT NULL);
CREATE INDEX windows_by_end ON gateway_locks.windows USING btree (ends_at);
CREATE INDEX changes_of_project ON gateway_registry.changes USING btree (project, number);
ALTER INDEX gateway_audit.usage_pkey ATTACH PARTITION gateway_audit.usage_days_pkey;
ALTER INDEX gateway_audit.usage_pkey ATTACH PARTITION gateway_audit.usage_hours_pkey;
ALTER INDEX gateway_audit.usage_pkey ATTACH PARTITION gateway_audit.usage_months_pkey;
