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
INSERT INTO gateway_audit.additions VALUES ('history', 1, '2027-01-03 15:40:54.664942+00');
INSERT INTO gateway_audit.additions VALUES ('history', 2, '2027-01-03 15:40:54.664942+00');
INSERT INTO gateway_audit.additions VALUES ('lists', 1, '2027-01-03 15:40:54.664942+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 1, '2027-01-03 15:40:54.664942+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 2, '2027-01-03 15:40:54.664942+00');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'store', 'origin', '{"began":"2027-01-03T15:40:51.69566472Z","copied":"2027-01-03T15:40:54.735478553Z","source_used":"2027-01-03T15:40:53.579738817Z","unfinished":true,"used_anyway":true}');
INSERT INTO gateway_audit.lists VALUES ('keys', '3661fe4a-602e-4177-9bc2-8d292edaeb0d', 'signup', '{"role":"service_role","permissions":["registry.manage"],"first_used":"2027-01-03T15:40:55.509Z","last_used":"2027-01-03T15:40:55.874Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '90628042-d930-44e5-b2fd-9f678630518e', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-03T15:40:55.973Z","last_used":"2027-01-03T15:40:56.037Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-03T15:40:55.992Z","last_used":"2027-01-03T15:40:56.009Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-03T15:40:56.048Z","last_used":"2027-01-03T15:40:56.119Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-03T15:40:56.072Z","last_used":"2027-01-03T15:40:59.949Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '90628042-d930-44e5-b2fd-9f678630518e', 'website', '{"role":"anon","first_used":"2027-01-03T15:41:04.701Z","last_used":"2027-01-03T15:41:04.728Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '90628042-d930-44e5-b2fd-9f678630518e', 'leaked', '{"role":"service_role","permissions":["*"],"revoked":true,"first_used":"2027-01-03T15:41:04.741Z","last_used":"2027-01-03T15:41:04.741Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'oauth-client', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-03T15:41:04.747Z","last_used":"2027-01-03T15:41:04.747Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '0101c216-d541-4b79-a3d4-397e6053b7d6', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-03T15:41:04.75Z","last_used":"2027-01-03T15:41:04.761Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '5e1636ad-3b22-4990-be2c-4147652a18df', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-03T15:41:05.937Z","last_used":"2027-01-03T15:41:08.549Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-03T15:41:07.222Z","last_used":"2027-01-03T15:41:08.453Z"}');
INSERT INTO gateway_audit.lists VALUES ('registry_receipts', 'all', 'receipts', '{"receipts":[{"number":15,"stamp":"11ed35d5-f37c-4083-8180-40e3428b0e51","time":"2027-01-03T15:40:55.82Z"}]}');
INSERT INTO gateway_audit.lists VALUES ('jobs', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 'export:sk-lockgw_7TLRL2SqTLoqSVm4vVIJuyTew8Yf4uth1VcrCg', '{"first_attempt":"2027-01-03T15:40:56.106Z","overdue_seconds":129600,"overdue_set":"2027-01-03T15:40:56.11Z","last_failure":{"worker":"worker at 127.0.0.1","started_at":"2027-01-03T15:40:56.106Z","ended_at":"2027-01-03T15:40:56.11Z","reason":"rejected sk-[token]","duration_seconds":0.004},"start":{"started_at":"2027-01-03T15:40:56.106Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '90628042-d930-44e5-b2fd-9f678630518e', 'nightly', '{"first_attempt":"2027-01-03T15:40:56.018Z","overdue_seconds":129600,"overdue_set":"2027-01-03T15:40:56.032Z","last_success":{"worker":"worker at 127.0.0.1","started_at":"2027-01-03T15:40:56.018Z","ended_at":"2027-01-03T15:40:56.032Z","duration_seconds":0.014},"period_seconds":43200,"start":{"started_at":"2027-01-03T15:40:56.018Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'backup', '{"first_attempt":"2027-01-03T15:40:56.049Z","overdue_seconds":129600,"overdue_set":"2027-01-03T15:40:56.054Z","last_failure":{"worker":"worker at 127.0.0.1","started_at":"2027-01-03T15:40:56.049Z","ended_at":"2027-01-03T15:40:56.054Z","reason":"exit code 1","duration_seconds":0.005},"start":{"started_at":"2027-01-03T15:40:56.049Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'cleanup', '{"first_attempt":"2027-01-03T15:40:56.06Z","overdue_seconds":806400,"overdue_set":"2027-01-03T15:40:56.06Z","start":{"started_at":"2027-01-03T15:40:56.06Z","worker":"cron-3 pid 4711","owner":"bf5a3fae9b1b4a38","expires_at":"2027-01-03T16:40:56.06Z"}}');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'gateway', 'CWDTY3WXNOIDBUCJD7ZQY2TCKG', '{"gateway":"vm-20337","reported":"2027-01-03T15:41:55.263844292Z","written":"2027-01-03T15:41:55.263503663Z"}');
INSERT INTO gateway_audit.lists VALUES ('admitted', 'all', 'credentials', '[{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"493200817270934624","used":1798990895},{"project_id":"7b245b59-e93c-4c8e-8164-c3789a74b54a","hash":"8688549097295069730","used":1798990895},{"project_id":"0101c216-d541-4b79-a3d4-397e6053b7d6","hash":"9312631838902485708","used":1798990895},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"10576076150653126616","used":1798990895},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"11357376693279465357","used":1798990895},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"17530983286642889104","used":1798990895},{"project_id":"5e1636ad-3b22-4990-be2c-4147652a18df","hash":"2425376515799273609","used":1798990865},{"project_id":"5e1636ad-3b22-4990-be2c-4147652a18df","hash":"6113873018531610603","used":1798990865},{"project_id":"0101c216-d541-4b79-a3d4-397e6053b7d6","hash":"9850840200015598391","used":1798990865},{"project_id":"5e1636ad-3b22-4990-be2c-4147652a18df","hash":"14228483337634694568","used":1798990865},{"project_id":"ea19911b-7e46-45a8-a3d9-828ea549db18","hash":"15281359903684745617","used":1798990865},{"project_id":"bdb84dd6-2968-4811-9b5b-1608b5e23432","hash":"16096383424274394010","used":1798990865},{"project_id":"ea19911b-7e46-45a8-a3d9-828ea549db18","hash":"16334312713776262123","used":1798990865},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"1957674054531178685","used":1798990855},{"project_id":"7b245b59-e93c-4c8e-8164-c3789a74b54a","hash":"2015935660647372492","used":1798990855},{"project_id":"bdb84dd6-2968-4811-9b5b-1608b5e23432","hash":"2553801546237850863","used":1798990855},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"7181176843078786529","used":1798990855},{"project_id":"7b245b59-e93c-4c8e-8164-c3789a74b54a","hash":"8758754802796678543","used":1798990855},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"8950023067760256547","used":1798990855},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"10233354211825823595","used":1798990855,"public":true},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"10246659009698977459","used":1798990855},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"10258780482448300899","used":1798990855},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"12620225789068070750","used":1798990855},{"project_id":"bdb84dd6-2968-4811-9b5b-1608b5e23432","hash":"14472538296133795069","used":1798990855},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"14976868338994838626","used":1798990855}]');
INSERT INTO gateway_audit.lists VALUES ('gateways', 'all', 'H2N3N7JNFI7PXY3DNSZZXOKUCT', '{"name":"vm-20337","version":"985802d4","policy_version":"973c1dcd0c9a","warnings":["requests were billed an estimate in the last five minutes, on /chat (lowered_number): a stream reported a number and later a lower one, and the higher one was billed; have the API send only true totals, or sell another endpoint","requests were billed an estimate in the last five minutes, on /answer (no_number): a response had no whole number in its cost field; check the route''s cost_field, and have the API send its usage in every response, uncompressed. An OpenAI-style chat stream needs stream_options.include_usage","a key with a scope but no list of permissions was used in the last 15 minutes: OAuth''s scope claims (scope, scp) don''t limit a service-role key, so it has all permissions; add permissions to its claims or, if its issuer is in the policy, to that issuer''s rule. The service log has its project and id","policy.yaml:19: name: the value from this \u003c\u003c is ignored because the \u003c\u003c on line 19 comes first, although most YAML tools use the last; replace the \u003c\u003c keys with one list that starts with the anchor that should win, as in \u003c\u003c: [*strict, *base]"],"problem_count":0,"failing_instances":[],"failing_issuers":[],"problems":[],"secret_fingerprints":["3fa1b082"],"policy_loaded_at":"2027-01-03T15:40:55.057Z","revocations_digest":"e915041cdf55","signing_keys_digest":"3981a1b090f8","registry_change":15,"open_streams":1,"started_at":"2027-01-03T15:40:55.33Z","reported_at":"2027-01-03T15:42:07.332Z","uptime_seconds":72,"silent":false,"has_usage_heartbeat":true}');
INSERT INTO gateway_audit.migrations VALUES (1, '2027-01-03 15:40:54.664942+00');
INSERT INTO gateway_audit.notes VALUES ('inherited', '32');
INSERT INTO gateway_audit.notes VALUES ('unindexed', '1798990855336586');
INSERT INTO gateway_audit.notes VALUES ('gateway:D6UOAGDCEUKUIIYDCOVD7Z2VHS:ids', '113 1798990921512962 1798990943762492 vm-20337');
INSERT INTO gateway_audit.records VALUES (1798990855748421, 'forwarded:1', '\x28b52ffd6501950c551100d2e9671d4013e874511347dd4108f1d0bc9f2c4b4a5436d94df67e8dbfd9de1322ec8867f31d4c4cbad54a4c4c993d5aca66ca38a3a5ef44c3ddcfb28a50bad4de5c994e29c4ace5ff5e0991d1617945448ba342c2029d3e7e7bc6be544c86e578bff88d5741a36592bd92c4bce3224f47ceac1bc3e8bd1846e92407040c038899a86cadee2949a3c789aa98fd4a47b58e8ba982e9345a5a441c9fad5bbff1d11a47bc8c0aad9532ae5a689254ec77670e2a3e62a6c5313793847f5079070e14f1306030403028e0ef5c334f4a6e596464b4cac4bf0e1dad53bde27663caa56e47fedfd0fe18e9aad9c4a42b5a09dbab2fb5ba24579d0e1f29a721867bff8da6e9df781ccb95af34582a31af55cc76a174b424a9d113790c0e14f15848e0737b472ec86027da4bbb65927f2594b4fe942bbd53f292001d019d6958131b87186248e3ed22787797cd9997f0682974c994f5d1fa73be0e9b7bd27b603c1a14382e3230201ed0858506c50304c63183ca41f878bc30315fdda785d0b88aa274cc796d9bfbb6c8ae80a9c01e435a9d55275656d366d95b07b557a2ac655aacacd5334d033320f06220521aea3109cdfd211407881467cdc3a224dd0945d354a000813a2c3e9034161752849204ea90f84289c883a70081e2ac79c024a9110642ca77f88042042a7243407a6fa8c80d41e9bd51913704804b4fd0fdebd3698998c30a1467e2e3d3f93c0f3e17676eecaefdd87911285f9908e1b0b2389eeb51212aee49e83ca8d641461db302481d6bf3');
INSERT INTO gateway_audit.records VALUES (-272936368414223, 'forwarded:1', '\x8aedc9ae868bb206feb50f');
INSERT INTO gateway_audit.records VALUES (-249149154510942, 'forwarded:1', '\x8aedc9ae868bb206feb50f');
INSERT INTO gateway_audit.records VALUES (-216911017496567, 'forwarded:1', '\x8aedc9ae868bb206feb50f');
INSERT INTO gateway_audit.records VALUES (-206187998700257, 'forwarded:1', '\x8aedc9ae868bb206feb50f');
INSERT INTO gateway_audit.records VALUES (-188503772421977, 'forwarded:1', '\x8aedc9ae868bb206feb50f');
INSERT INTO gateway_audit.records VALUES (-176898146530562, 'forwarded:1', '\x8aedc9ae868bb206feb50f');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x8aedc9ae868bb206feb50f');
INSERT INTO gateway_audit.records VALUES (-148622827912768, 'forwarded:1', '\x8aedc9ae868bb206feb50f');
INSERT INTO gateway_audit.records VALUES (-74055408177878, 'forwarded:1', '\x8aedc9ae868bb206feb50f');
INSERT INTO gateway_audit.records VALUES (-50706104290187, 'forwarded:1', '\x8aedc9ae868bb206feb50f');
INSERT INTO gateway_audit.records VALUES (-29691315485275, 'forwarded:1', '\x8aedc9ae868bb206feb50f');
INSERT INTO gateway_audit.records VALUES (1798990855961449, 'forwarded:1', '\x28b52ffd6501030cfd1100c2e9661d4013610764a1870c51a9495c618a2843585036c395a4fd6b9fa3587a5d7becd836e430511e0ce1cb6465c76563881465d6172b85dcb5cefc56766e93fb4b87e56aaff2b699f4268e69c8173afcd23bad4c68eb14733a4d3ad22e79332fe1d152e8d297f1d1f273bcce5a77d27b30136fcce53cf2d97a7ea6b251a9b3a6e586a0cadc84ae9023e6c0bb353635d2e54b96368e56bbd8e8d77dd23a67ad4784c994643347e30101c380ab65f71eba9d1f4cbce88bfdba6e576bdf60954bd35acc213b9689e19ab5594545891f37a950eaaf2da795d29f3a647c1f917476f429c97dc7945cba7a5329d2a9b5047d1152103d1b88e136e93744c5d738325cf6fd45cc6a99ec54dbfef9dd9e66060c06080605e8e4d4758bdd9a21a5584a55dc4af151add3ecea4e738410602380330d4b22e31ce63007a3f63af0ce4203453c92f70e9a4f47b412cdd793a3a56b5fdf8b969c1f168f8504058d8a0b0b080754418131e1006171ec5139081d4f179af7623e2d84b65514a5db4d45d35523ec2044c054801c435a9d159b9ec26934cf90caf5af828896d1c4d5e9204cfb3d20e06220d2ea31cbba8bb872f9a4386b5e92e84f0e50a20f48db0004d459896fba28cd74b74cf0de09c549f3502aabbc013d9a01469101425fea10f1a154de20f02480a34812539c9a07c024ed84bd24410e46a0d043712a3ee495d48e4d6f07d1874624f6a50c691e4aa3777e1fb1411db0c4b820a638352fb0cefb7170bcb9a25b774708a78c8859cc09b04cdc5026c773252a449d7b129e07d53cc8a8ab56db819335');
INSERT INTO gateway_audit.records VALUES (-253689400245987, 'forwarded:1', '\xd2ede3ae868bb206ba9a18');
INSERT INTO gateway_audit.records VALUES (-235135454119163, 'forwarded:1', '\xd2ede3ae868bb206ba9a18');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xd2ede3ae868bb206ba9a18');
INSERT INTO gateway_audit.records VALUES (-132329829414311, 'forwarded:1', '\xd2ede3ae868bb206ba9a18');
INSERT INTO gateway_audit.records VALUES (-74055408177878, 'forwarded:1', '\xd2ede3ae868bb206ba9a18');
INSERT INTO gateway_audit.records VALUES (-64295781003981, 'forwarded:1', '\xd2ede3ae868bb206ba9a18');
INSERT INTO gateway_audit.records VALUES (-62819880510696, 'forwarded:1', '\xd2ede3ae868bb206ba9a18');
INSERT INTO gateway_audit.records VALUES (-56257330287829, 'forwarded:1', '\xd2ede3ae868bb206ba9a18');
INSERT INTO gateway_audit.records VALUES (-27091780859255, 'forwarded:1', '\xd2ede3ae868bb206ba9a18');
INSERT INTO gateway_audit.records VALUES (-24151028472239, 'forwarded:1', '\xd2ede3ae868bb206ba9a18');
INSERT INTO gateway_audit.records VALUES (-8591693924260, 'forwarded:1', '\xd2ede3ae868bb206ba9a18');
INSERT INTO gateway_audit.records VALUES (1798990856008218, 'ownership:1', '\x28b52ffd6501db070d0d00a2dc461c600b9001af683e63aba611e2fdf0bbd0452fd39bec26861ea16f3e459659a819b6e261639b7358f768d362ccfd90d49227cd4783728dc9b09164601b6a2d9a579e5dffafcfcaaef21a9247fbd374e54956a664b8461b48b2b138645684d63233972b1ae65072876c96398221a1b0601297cd9c7cbc3ee32a962573bc906197b48a27c330735fb95e81c79a5d8d5cfb9f55f15eaaaedde4e50a0c10b016db90d120a265df3025e353c8184de26442665bc87103f02070c43a4268b0a28a2a7edd59a82d22e35b95ab9bfbb566cf80c36021002941216154c96572f4b678a49181843948283818362d5cfe9ea6e35c21359954d8075d16df56bf75cdf05da8222a116a0458644537fedeaf871c425c98e9fc49a59491ad49bc430337201003082120076d68d6f14270a416093369354800c9f4ce9c9a07921a19d40cce859f0d4d3b335f020f8d98406dc61f487a64a6784760bec707e6e3095e2e0706b0368c048af3e64daaf3901e5c919c1e6ab0a1d8f01882ca63d5023979750c7887996773d0411374e5430e2e9a619c4f99b81e8544254724ac1953ed071975cc0ab5537e00');
INSERT INTO gateway_audit.records VALUES (-279722382986211, 'ownership:1', '\xb4c8e9ae868bb206c6ce03');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'ownership:1', '\xb4c8e9ae868bb206c6ce03');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'ownership:1', '\xb4c8e9ae868bb206c6ce03');
INSERT INTO gateway_audit.records VALUES (-199542690220070, 'ownership:1', '\xb4c8e9ae868bb206c6ce03');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'ownership:1', '\xb4c8e9ae868bb206c6ce03');
INSERT INTO gateway_audit.records VALUES (-193698388627095, 'ownership:1', '\xb4c8e9ae868bb206c6ce03');
INSERT INTO gateway_audit.records VALUES (-185392870748120, 'ownership:1', '\xb4c8e9ae868bb206c6ce03');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xb4c8e9ae868bb206c6ce03');
INSERT INTO gateway_audit.records VALUES (-151331379349158, 'ownership:1', '\xb4c8e9ae868bb206c6ce03');
INSERT INTO gateway_audit.records VALUES (-64175348222602, 'ownership:1', '\xb4c8e9ae868bb206c6ce03');
INSERT INTO gateway_audit.records VALUES (-15465426296471, 'ownership:1', '\xb4c8e9ae868bb206c6ce03');
INSERT INTO gateway_audit.records VALUES (1798990856010185, 'unchanged:1', '\x28b52ffd450001df0055060072cb221d7049d801b682d29386d57813cbcdefeac37d7a59d92e9778e3ffddc301000be4f8a3bfe0a0d0094202c8669eb1040229081e2c68103fe0fdc6e18f7ea387b05cb9b2060d076d58cb7c7ff27e99575ec613180609ad47e936a74d374598ec93ab79f21b1f75d4a84d69348fef0a3ac569715020cff06c1db9e769afcf36844a652baddae94a734c6e841d14004d6405de0c093300f1721abc56c81017983ae7a483f0138393d7c090177dc00c4129f14bbb06f67600e2ba6821ea724fc29d07d5f620a36e5901e87a00e5');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'unchanged:1', '\x92e7e9ae868bb20600');
INSERT INTO gateway_audit.records VALUES (-185442219476209, 'unchanged:1', '\x92e7e9ae868bb20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\x92e7e9ae868bb20600');
INSERT INTO gateway_audit.records VALUES (-41249241448525, 'unchanged:1', '\x92e7e9ae868bb20600');
INSERT INTO gateway_audit.records VALUES (1798990856119957, 'unchanged:1', '\x28b52ffd6501ac0bc5170002b08022308fda0b1e5117ac7afc833b29d14693152720ed590a09092dc5e039456144a2631cadabef299cc9a4411ea7812c7fed2a17f25484aa9443e6abe88f1332aef275299696533593cef4316fad899fce9818575cb91cddbfbaf718d46933b196f8dd19d3ac39f24b0e138314b9799171b69dfb9d8e8a973894d3a6e65e6acbb93bc6e16a67cc7c45f7ddd0d5bd5fb5d3d1d0bcc4791850527978535149384049314eb6eaf235e689dec3c7b891dd2bae7d08fb21a75a3d9592f11a0987813c4ea3a90d2f2221c1e0f84afb89833d1e8a13f1144745e2cec4a0408100a161566879115a8e9c597afeb4f0b96d7c8b5154cc3bbed5ca9fea556b35327319638bf32c6b817028ccf26e792a1210cb83d13895f614c60003f2229336d14432759531da6eb49a9de77aa5a8cf0d997945c77c43deb7ccdad1ea5371269088c84385f20d85939bde18636f5dca76c77f81b471524b3993fa7d6b48c54b2c1ede54549252957e39ce45e8966b448815793be1bea7ec9e4b2ad132d68bfe537bced5185d7a43b44ed11b3332a7cd9f0ae082c194ca841013aa5803ad4a05659a49e52ece6e6eb69094c002a3e5fd43694f2560418d6c648325b43c6df9c6798d8ac9f3e010695e7b0ae5251487e219ad54cb6c99c6c72487eb5531553f4c9a9c36bb55279698cac6ae47ea63210595881219eb2e77d492724665ddb8b629b27cc675e4ea58075b2090420091430f610ec84bab7ba2c5808a4bc2892a3100251a8026faa6371b8a7f9474ff1f033232202084ee8ac0e064a055e8f89084b8c6097175aa6d1c6e3b80e69241214ab3f1010943192027b46f398017c9e18294a1f8035ca4f1751325578f616b338691e6839162e431305a2a89486060c9891417b81b0c8e4f529be3bf14676ec2bea70c873fa42b21fc1342fe5eefef742527c0af18ef8f231a2c30720628a35f679719df1bebc12130469f33a7cdab40e712ea89f7046010a7091a8c40d8f41d4290940103e8f5aa9c79bdd29d377b56dcd0a4f7fd1e310056b9b44a99e46a54883af724cc3ca8e641461db5028502faea');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\xaa9af7ae868bb206eef009');
INSERT INTO gateway_audit.records VALUES (-266949894457702, 'unchanged:1', '\xaa9af7ae868bb206eef009');
INSERT INTO gateway_audit.records VALUES (-266605330986217, 'unchanged:1', '\xaa9af7ae868bb206eef009');
INSERT INTO gateway_audit.records VALUES (-251085038699956, 'unchanged:1', '\xaa9af7ae868bb206eef009');
INSERT INTO gateway_audit.records VALUES (-241803536637631, 'unchanged:1', '\xaa9af7ae868bb206eef009');
INSERT INTO gateway_audit.records VALUES (-226382897136685, 'unchanged:1', '\xaa9af7ae868bb206eef009');
INSERT INTO gateway_audit.records VALUES (-224319628477025, 'unchanged:1', '\xaa9af7ae868bb206eef009');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'unchanged:1', '\xaa9af7ae868bb206eef009');
INSERT INTO gateway_audit.records VALUES (-180139363968912, 'unchanged:1', '\xaa9af7ae868bb206eef009');
INSERT INTO gateway_audit.records VALUES (-174403248637020, 'unchanged:1', '\xaa9af7ae868bb206eef009');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xaa9af7ae868bb206eef009');
INSERT INTO gateway_audit.records VALUES (-158534085428502, 'unchanged:1', '\xaa9af7ae868bb206eef009');
INSERT INTO gateway_audit.records VALUES (-139435236264733, 'unchanged:1', '\xaa9af7ae868bb206eef009');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'unchanged:1', '\xaa9af7ae868bb206eef009');
INSERT INTO gateway_audit.records VALUES (-11191683602502, 'unchanged:1', '\xaa9af7ae868bb206eef009');
INSERT INTO gateway_audit.records VALUES (1798990856140524, 'forwarded:1', '\x28b52ffd6501330a9d1200a2615c21506bdb338d0743b88150186ea2a61431028668b314da949414f4247c5655b95003c8dd555322466ed86aa9b869d9fe92a975b88b8f35ed2dc49662126d63a2c1380a89f3485873a84712615889405a922789301a64d1601c570382b4347a4d4f9b9da9ab29629aea12551da3e26b9af6eba6f5f236a9aba8aa2aff8f54334011c1181049f11810a82667264e186321d97b3810262d1188b3e060f43baf6b3644eecf88b4d14b547ff9cbb70bfd2d862dd5fadc56b01ffdf62792c8a33d49d212228925f1701ed5d8a32ddaa39a26f77be2f6479fa8fd0d9f59a9ddfbae53b87c9dd81cc31872f2028848a4928a5b884412ce19405002dba9a425f138166917f51c0d9dae783bee2644edf8ef9f3097c4136124fde525155450499a8a86a0160e36894856aedbcb34faaca95f3cb406c4c23c1e1e486b401c075d5e6dbd1c51deeaf597e97c8e5e0f31c6bed8429f503ba1827a415e3a0b162ff15227bb7ab5a8da5fd2e69718e65b8a51d73008b1a6335620b0420099ba030c54ea4d40010282a79b183d8e80a438d17c591401115473b04867a54ae25c3403ebb381247150944679a3232b8204c250c4c01c76771cdb1b4242eab0f8f0a9fd543cf12303248bc03102239058f8174893f8a406400e37d30df748c8084a1d5db7898b0a54e4446acfc8baa99d71487d04c3da0841b3ca13360fe91adbf790b037f11c8ad3e6d951378a183c4f07168386076e708f3a4121016ecc290d8e087eac8d00485ed513318a177c6635e9522025264465634092d8ce3330bfaef610f6c5e7c6926d0bb92a2a4415f7229437a8a6838c3a61055b0e9696');
INSERT INTO gateway_audit.records VALUES (-250433550640447, 'forwarded:1', '\xd8dbf9ae868bb206ecf206');
INSERT INTO gateway_audit.records VALUES (-211255171567013, 'forwarded:1', '\xd8dbf9ae868bb206ecf206');
INSERT INTO gateway_audit.records VALUES (-211160914385925, 'forwarded:1', '\xd8dbf9ae868bb206ecf206');
INSERT INTO gateway_audit.records VALUES (-201359566913114, 'forwarded:1', '\xd8dbf9ae868bb206ecf206');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xd8dbf9ae868bb206ecf206');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xd8dbf9ae868bb206ecf206');
INSERT INTO gateway_audit.records VALUES (-157845623059324, 'forwarded:1', '\xd8dbf9ae868bb206ecf206');
INSERT INTO gateway_audit.records VALUES (-139435236264733, 'forwarded:1', '\xd8dbf9ae868bb206ecf206');
INSERT INTO gateway_audit.records VALUES (-106543854867858, 'forwarded:1', '\xd8dbf9ae868bb206ecf206');
INSERT INTO gateway_audit.records VALUES (-67390321270088, 'forwarded:1', '\xd8dbf9ae868bb206ecf206');
INSERT INTO gateway_audit.records VALUES (-211292675362493, 'forwarded:1', '\xeaf495b7868bb206ba8c05');
INSERT INTO gateway_audit.records VALUES (-195744544084711, 'forwarded:1', '\xeaf495b7868bb206ba8c05');
INSERT INTO gateway_audit.records VALUES (-190078368080083, 'forwarded:1', '\xeaf495b7868bb206ba8c05');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xeaf495b7868bb206ba8c05');
INSERT INTO gateway_audit.records VALUES (-166024811958907, 'forwarded:1', '\xeaf495b7868bb206ba8c05');
INSERT INTO gateway_audit.records VALUES (-133219351018568, 'forwarded:1', '\xeaf495b7868bb206ba8c05');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'forwarded:1', '\xeaf495b7868bb206ba8c05');
INSERT INTO gateway_audit.records VALUES (-111540435344835, 'forwarded:1', '\xeaf495b7868bb206ba8c05');
INSERT INTO gateway_audit.records VALUES (-82950311672061, 'forwarded:1', '\xeaf495b7868bb206ba8c05');
INSERT INTO gateway_audit.records VALUES (-50214638723735, 'forwarded:1', '\xeaf495b7868bb206ba8c05');
INSERT INTO gateway_audit.records VALUES (-31393814868257, 'forwarded:1', '\xeaf495b7868bb206ba8c05');
INSERT INTO gateway_audit.records VALUES (-23850930767672, 'forwarded:1', '\xeaf495b7868bb206ba8c05');
INSERT INTO gateway_audit.records VALUES (-22403499038471, 'forwarded:1', '\xeaf495b7868bb206ba8c05');
INSERT INTO gateway_audit.records VALUES (-7070324915854, 'forwarded:1', '\xeaf495b7868bb206ba8c05');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\xeaf495b7868bb206ba8c05');
INSERT INTO gateway_audit.records VALUES (1798990856123189, 'ownership:1', '\x28b52ffd6501d616551d00623e951d400fd801970582d6608d4c4484ebd8333fdb6437d909dc306ff21c2f56697e9cff33e221defd7fe2e92543b3bccd80909fec7988c675d99e14f6fab45f89498bd16b997d5b26ae7dad9bab767790784a3f4fe2c5a54bbd215ade6c8a9c74448df97c307732db1ddbfd61638a6ec284c84702c2e1c102dd1de7a55d3a9c6c0931e95fa6f8977b6bad2396224aaefa9f7f5ceef3e7fe3e32ca8756590d267a71bc76d6ef6d2c97dc9874e9215e788a96636f992f256d93c63f16358df556fd5b11a73e7c928590935af35ae59c540769222c69b70fbbec1d58b7ccceb60033a4bb0f17b437c551c62971cc4d93f00f225f70811430064cc34504a626a22d6e7c55b67cddb996f363f139eae51454e4756c246d098f49372b5cfe423cad4ddcea736ecfe0df1d987cc9c6c669ec49b45c794452924da581a005f3788ec68c6bc54ceeb92d92d68ba0d5ca2b57c8a8595d3edd63716d0181a46cf3dedc3377d9c6ed6caa3747aa1f69a52d56c82751cb6a1e77af6cf7fa8ace21693ad1e93bdcf330a1604831e74dda9e31bdd2cc526d58cb1cc74a260de9a622e7b32bae2a7acb3f5c9850a935ad857e4f157f4d9ae6ad47aeead961c521a121d038e82064cc444463a021b1301181200a8a43c2bbb7b5a53a2637429274d71f29e548b48e76aad329296907c86874a6613150dc61871d8db976a8de1efa19afdbbf7fb3dfb5061c848780ac0607087396d7f51842c9ef8a5f2c481c18203440200508870ae4b796eccde9eb242cb548b52cff14aa39b27da267f29e1dbc03a6037b046975568dc897b6906f82f5a9a53a11ad744e2a248e7abb0480922020e304a668996a64cc6d7d8e8121c0c3b2d310b8c964b89c40f28d58bbbdd0915fa0524ecd036980bc5429459467a72a43c12328d0941f0c6948e11d004206c3e203498decb8a9b30059084fe5b830197868ddd40eecf82d2a952c12909e51203893ea305c58318e6e70403d17d029e7e6a1a41b1929202d57b7387fcfbe05a214fcf90354caa97920e9c8a066700cbf1d611a2a5f18988bb924dc289976e82783e3eb5c6608ced770da180d3fcb93de9953f340528ccc08c98dfd08f520ee439d11a171c63cd22a828712f10b556aa879202946068c92050813d18f8ef001e5c214fcc1b8200567cee6a544c60bc1913a24cc930b09468d84e2b88097de990ffe40528c2c34a2668f6560fc61812d63d28e11b654cae9e66158e72bece00fc629830d5e30d8fa8d50c6a9c705f7bcaab8a0b3f9f49f04d44557c5c5416d195b5c0b2d442dee4958f3a05a1d64d4552b00cc400c');
INSERT INTO gateway_audit.records VALUES (-276438171499790, 'ownership:1', '\xeaccf7ae868bb2069ed10c');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'ownership:1', '\xeaccf7ae868bb2069ed10c');
INSERT INTO gateway_audit.records VALUES (-275563307958344, 'ownership:1', '\xeaccf7ae868bb2069ed10c');
INSERT INTO gateway_audit.records VALUES (-225927167439893, 'ownership:1', '\xeaccf7ae868bb2069ed10c');
INSERT INTO gateway_audit.records VALUES (-211184562318628, 'ownership:1', '\xeaccf7ae868bb2069ed10c');
INSERT INTO gateway_audit.records VALUES (-201359566913114, 'ownership:1', '\xeaccf7ae868bb2069ed10c');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'ownership:1', '\xeaccf7ae868bb2069ed10c');
INSERT INTO gateway_audit.records VALUES (-181480948928087, 'ownership:1', '\xeaccf7ae868bb2069ed10c');
INSERT INTO gateway_audit.records VALUES (-175323249295509, 'ownership:1', '\xeaccf7ae868bb2069ed10c');
INSERT INTO gateway_audit.records VALUES (-172987162026826, 'ownership:1', '\xeaccf7ae868bb2069ed10c');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xeaccf7ae868bb2069ed10c');
INSERT INTO gateway_audit.records VALUES (-165649408277383, 'ownership:1', '\xeaccf7ae868bb2069ed10c');
INSERT INTO gateway_audit.records VALUES (-139435236264733, 'ownership:1', '\xeaccf7ae868bb2069ed10c');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'ownership:1', '\xeaccf7ae868bb2069ed10c');
INSERT INTO gateway_audit.records VALUES (-129641148533328, 'ownership:1', '\xeaccf7ae868bb2069ed10c');
INSERT INTO gateway_audit.records VALUES (-126958447102274, 'ownership:1', '\xeaccf7ae868bb2069ed10c');
INSERT INTO gateway_audit.records VALUES (-116193161195408, 'ownership:1', '\xeaccf7ae868bb2069ed10c');
INSERT INTO gateway_audit.records VALUES (-115778147247072, 'ownership:1', '\xeaccf7ae868bb2069ed10c');
INSERT INTO gateway_audit.records VALUES (-95140956270166, 'ownership:1', '\xeaccf7ae868bb2069ed10c');
INSERT INTO gateway_audit.records VALUES (-44784240423432, 'ownership:1', '\xeaccf7ae868bb2069ed10c');
INSERT INTO gateway_audit.records VALUES (-10531320857097, 'ownership:1', '\xeaccf7ae868bb2069ed10c');
INSERT INTO gateway_audit.records VALUES (1798990857155196, 'ownership:1', '\x28b52ffd4500010401650600d20b231d70876d003c30367cfba3c24dd4d46155a14c7645440ae1b871ffbf0b0700090126f3d00c072f57ae18c483e5bddd8c78de73dda78d0e20bef06f9450850391568024c6bb3bf1fae3d0585e531824c8c1504816418220606ae2da748e6f6953db7fd40e371a2ba527a9c4face7d315b9c167b813cfb9941eb1695d13a76d92283ac11a9e5a1c86eec2d5d17150004e4e0fecbe9fe0ed65f6cec6b08e097851198af57af972742c9517aeb00eaa5abe2e5a0769900669bc8666bdda8f074b9c7e07a836a7b9051b7acbf5645c3');
INSERT INTO gateway_audit.records VALUES (-201359566913114, 'ownership:1', '\xf8c9f5af868bb20600');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'ownership:1', '\xf8c9f5af868bb20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xf8c9f5af868bb20600');
INSERT INTO gateway_audit.records VALUES (-164013334351351, 'ownership:1', '\xf8c9f5af868bb20600');
INSERT INTO gateway_audit.records VALUES (1798990857188326, 'forwarded:1', '\x28b52ffd450001e702850c0012984721406bf33b0fb1dad808ec66f139179f4dac69eba630455192645193d0c76138b939000fe89d547abea175a2c7feb23826ba92b9e8afa35a2491ad0bbacda271d03317090c3405be10433217d95758e9a0a7410eb4ce845758e9246abd092aabe3201babd94365751a0e048303d70e6343d8e9d1d5ce29faa8fbe7d656e4a9288c1d73857dcef70a2a8007d2a911dcb897e14aa090026c79724b75823c8bc45b4b392f181eecf4966a2446e7deae4115238cafd165fc83d033174910467de453c627fe91efcd9ec7c5924e2aa9f4bc03100fda3c3cc4a370f0926b6b63d1d85fb0b5c1175bfe6d42e59a679b91bb2163e8a2b3a394c149673b8f0e15ebe45aa258d23a61296ec54fb54fe5cd85ce27d95d455eda63fcca73fce6eab51a0b26001f08480b09021d3044f1e58b7b95612d08d8dc0000c1196f329f6e72013c483d01f32e886e5688c13588810d9043c1dee0ed3d413002542fc73fafde7c89ec118a710c8a3d741246bd2724e0d40b9d305ed4600187bf09cec04432d940ae1b15a22ef724dc79506d0f32ea96156fccc497');
INSERT INTO gateway_audit.records VALUES (-255302881943169, 'forwarded:1', '\xcccff9af868bb2068ca101');
INSERT INTO gateway_audit.records VALUES (-201359566913114, 'forwarded:1', '\xcccff9af868bb2068ca101');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xcccff9af868bb2068ca101');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xcccff9af868bb2068ca101');
INSERT INTO gateway_audit.records VALUES (-103000870892378, 'forwarded:1', '\xcccff9af868bb2068ca101');
INSERT INTO gateway_audit.records VALUES (1798990861665081, 'forwarded:1', '\x28b52ffd450001f9000d0800a20f31205087e60110ca91fd87ace19b22a4baa6162b00d3fd76dfcb1ed50039aa06d1610007c775f3424b814a9c38b9f5f825f5d699ae28168b58689e1ee4f8f28686f18770125522226e8349364ddfe6e9d668e08966bf2ea1ba325fee36685cf6bf590455183f1c1872abb2eb89e420877e8dce141a342e85ffa6b9d5195fb1600c0408304ec0bcc16ad6cb9b7c7c28249b8448a9c7d03be042c79cecc929dd3bdaad7e9d14238a214d25cd483172cec1c3301d3e6786fad0207a8d1962b81a45b66243d5011300f97bf0f9e5ccddb7bf9dc99cce529b922c3eadfc95da679994c15c046c1a104d184699e026992420d78d0a51977b12ee3ca8b6071975cb0ab0ae6f39');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xf28c9cb4868bb20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xf28c9cb4868bb20600');
INSERT INTO gateway_audit.records VALUES (-96245960032026, 'forwarded:1', '\xf28c9cb4868bb20600');
INSERT INTO gateway_audit.records VALUES (1798990862276605, 'forwarded:1', '\x28b52ffd4500013b022d070022ce281d8029e9ec07fae62d1a34ab11125dfacb98b0942bc96e763e0399062c0487863b535097cd95d45537a699ed8e1491a3c75a57f3f96233ad94871623e7fa1c3c34e09ad2eb6a20920441671a566241f98aafeb198824a1a0d1a41a57ac5869bc041d8a0304050180804532582818303531edbbf1d5ef9bba732d6783c508a93f7a4ecec63c2cbd86a9b137905667d58896c71f866c5affc8d7b56a21c974693a6b12fa150087d3dc4117c509e213ba7a852a461cee5927081bb81cef2d128297170c932b9b306bd3d868c230ca0437c92401b96e5488badc9370e741b53dc8a85b569ab06d8f');
INSERT INTO gateway_audit.records VALUES (-275591610390720, 'forwarded:1', '\xfadfe6b4868bb206e08519');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xfadfe6b4868bb206e08519');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xfadfe6b4868bb206e08519');
INSERT INTO gateway_audit.records VALUES (-74638532813665, 'forwarded:1', '\xfadfe6b4868bb206e08519');
INSERT INTO gateway_audit.records VALUES (1798990863106408, 'forwarded:1', '\x28b52ffd6501d9038508001212311d8029e9ec07fae62d1a34ab3592b4e03009ece51646363b9f814c0316028786362c7d38514b1fcee4eb3e6c590ef2b6379987102e93fce57c5a8d0c0bcd11fd231e16b43bd48276bba6edcc727b6a3dd0517faa4bf372c45ac6db95f2d82bfaa1e1ec2966a90622491070a6612516d45c394b3d03912414309e54e38a152b8c9724571c20280800042c0e8385820153138ffd3673f5fba7ee5aabcdc13229697f7a45645c5d2cbd86a9b137905667c586bc7f7e672257baeb75c8a185994c9dfaa5c3361900065da7b103ca13300fcce6e03477401d82f884ae5ea18a11877bd609c2062ec77b8b84e0e505c3e4ca26ccda34369a308c32c14d324940ae1b15a22ef724dc79506d0f32ea9615c99fb7aa');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xd085ccb5868bb206fa9c43');
INSERT INTO gateway_audit.records VALUES (-185218176749599, 'forwarded:1', '\xd085ccb5868bb206fa9c43');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xd085ccb5868bb206fa9c43');
INSERT INTO gateway_audit.records VALUES (-53867846497202, 'forwarded:1', '\xd085ccb5868bb206fa9c43');
INSERT INTO gateway_audit.records VALUES (-16239191209964, 'forwarded:1', '\xd085ccb5868bb206fa9c43');
INSERT INTO gateway_audit.records VALUES (1798990863665990, 'forwarded:1', '\x28b52ffd6501d9039508003292311d8029e9ec07fae62d1a34ab11365cf56112d82d5c4976533e0399062c048706542fd68ca75bae19efd855d57d1b4974a4c71ed6217dcacfb5f81fa9838fd746d6576ccd9c165bd355e433adc5cc3846498f22b364bcd09b29f4a375c848d9a7fb84a04343ae16ef4c039124083ad3b0120bcec53bf30c449250d0e8a9c6152b561a2f41477180a0200010b048060b0503a626a67d637cf5fb5e7746cbb06331426a1e7d2f9b54572fbe86a9b137905667d5eae7f03f3abb5fac6e0a1d46abdf51a5d4038f7b19000627b703ea10880fbcf2d0751a774029c2f280ae5e9f8a11867bb609c2022e677b8b80e0e505c3e4ca26ccda34369a308c32c14d324940ae1b15a22ef724dc79506d0f32ea96154cbfc982');
INSERT INTO gateway_audit.records VALUES (-200681091440137, 'forwarded:1', '\x8cad90b6868bb206bc8f29');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\x8cad90b6868bb206bc8f29');
INSERT INTO gateway_audit.records VALUES (-195600759997473, 'forwarded:1', '\x8cad90b6868bb206bc8f29');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x8cad90b6868bb206bc8f29');
INSERT INTO gateway_audit.records VALUES (-28749715090763, 'forwarded:1', '\x8cad90b6868bb206bc8f29');
INSERT INTO gateway_audit.records VALUES (1798990864701583, 'unchanged:1', '\x28b52ffd6501cb041d0b00f293361e6069d801a08bb05ed9db84a81a35a5080a00c718ae2497e2ddb40260c189698ac9433e1a7f387a6b3a73c945ae0efd96e1b3548bccffd44c2a64bc1eb9a3e1dda2d96020098205a280912c8502a212aff63f3a7fd461a4acdeab8e27fd2ebfa3b52c79be5d1bb57c74ccfdf91c96022c0474e6193b48c072e54a9b3558120d271f1fef39f7e33d707c85d77088ad87422c8e340592a40582e25722a95f49b20c124421294f798be9144d33917562b5a48eb143ca5bbac968d0f534173d03aa615120cff0ac131d1726ed6c37b5fd869cd4360fd9ad3e8ad00a312060420800da1d4ed9ac3b27e59fb16b1944d004e3436c470009a7203ca04c0838a80cc0790940b50070409fba80927ace3c5c2aa95cb6424e5c71e9b41527406c5cce1eb403426522d4e017d8524e9aa7bef3e71c3c3c57ddc67183c3d901aebc4c2d409e682e66306874c78d036cd3f5146eaf9649aea24254b827a17950ed41461db502e1210d7c');
INSERT INTO gateway_audit.records VALUES (-266980942870215, 'unchanged:1', '\x9ee28eb7868bb206de9b01');
INSERT INTO gateway_audit.records VALUES (-211184562318628, 'unchanged:1', '\x9ee28eb7868bb206de9b01');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\x9ee28eb7868bb206de9b01');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'unchanged:1', '\x9ee28eb7868bb206de9b01');
INSERT INTO gateway_audit.records VALUES (-105326883454696, 'unchanged:1', '\x9ee28eb7868bb206de9b01');
INSERT INTO gateway_audit.records VALUES (-32873761736066, 'unchanged:1', '\x9ee28eb7868bb206de9b01');
INSERT INTO gateway_audit.records VALUES (1798990864760117, 'forwarded:1', '\x28b52ffd6501e816ed2100ca45180b225069d20e004a59b4edfc8f89ec7124d414702e0ac2f8a5c39564f74c336c3333fbd4a800a100ae009b7ec76a276ad9cc8516a9ff8216ada8856c55af9dd5c85a5177d5f3b8d27c64f295c3627021a58d9ed54969ff0ad9faad2d848ea5b456f72d8005061e18c014499260090105cec196230fc6c20042ab5e9a8103ee7e14543c3c188b04d1e9ba073ceeb8a313037c81a36048309c4f100bf408de209f16d365b9a995c8f877edd495e59ec9728e45f1fad83be01e1809e8199e759faf52a4788f56f28e15a5d652a631749029bb3a25994774929d3ec8b2758d91515654fdd017e69299b846b33c3a7b17576bac898cd7afa55c35e59216df32063d8f63e605c4596dae358b2a6b59464b5ae9d665911db56b4b3d999ef9722b61af25af901049a69e3978915740125dae7041552bbdee3a5ecfa6d032c647d710426cab1a2df56924380a017905c20201f98585930cdd729cfa4f0e928bcbecc6385a0625bfbe4cd6c61cbbf735464d537d329559f4692be9fdb2ae6fc9ece5758c3a5fbaba19f663f7b8664a5196279da3ef457bfffe94a77fd2538e5a45ddac2b7da1fd7490c438f84796713018ce82c23868c6e34cd1e330c002798524ce32da3e6e5a936d41636fd25a527f7346bc89da1737773731ff4d42ffccb64c1b4bdc35efa48c97d1318cc6a15e2171e01183c5416090e0150c168884c4e0a03e517c4ac720490c300e064362711e518040120949c36168c053af707e414d233b6e59cb030016180b45834222b1601c0c454302298090200c20168c032321f1938604d2ce07667aa6fa259b3c6a8e6f51935aaa3e96ce6b081d65e6f842ea66d31c887787e6ee2d2baf6bf6a2ba59cebc283245bad6bb6f4653b7a794785c1e999090f38ba21a295ff976b5557acc1bade1b2b28299f0f0dcf7d81c23c7467e6639a799fd635e726d97df7a51a7274c208abd3bf4f2d0c484a4e12492f2a4c7986ed1561559a7b2969409808f20a0420800b068801b09681a40d5113a4fbd63ae935a208069c44b4580a50cc75f95b43b55c3e4539be24f731c70bfc20441828413e1090925832c1eaf6804ea05882fae68be13e0dc6be6a4f972cfc0849141614d1fd3f2a4f000b9753c124aa8c5399926ee3d73ba7960dafcbb1983c12190a1c97bacd6e5415a13da3939290f5fa6c08e67e67bf3f23111902ca2dbea6721fa058b2b42382d4ee244f3ba2b12da96c10420b311385f3be657c550f946b44a608a9fc04b9c6f7e20cde07c6e8645862b8e000ed7a4bbab63031992ec12a04d9a79267025ce342fe8240c50063420811f10a0cec8e4d280dc3b9e1f3b35c0080ca19ae92b71d63c147f5008d6f162b8a14cbd351e8c8d8e51c52009e0466b234248ca30fc41d97380a4378c2cb559f380fc399cfca9346cac2c1549438eed7bfbc1953ff0ec31d0a5063f8a13ab0990285785f63b3c39e4e40c1d812771590f2f72679598a418a6987e6904a47684d5cfb074ee0d7c6e54fb78a3ee0001f825dee3');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'forwarded:1', '\xeaf495b7868bb206ba8c05');
INSERT INTO gateway_audit.records VALUES (-244969912154295, 'forwarded:1', '\xeaf495b7868bb206ba8c05');
INSERT INTO gateway_audit.records VALUES (-229817948016751, 'forwarded:1', '\xeaf495b7868bb206ba8c05');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'forwarded:1', '\xeaf495b7868bb206ba8c05');
INSERT INTO gateway_audit.records VALUES (-221106857255444, 'forwarded:1', '\xeaf495b7868bb206ba8c05');
INSERT INTO gateway_audit.records VALUES (1798990866011237, 'forwarded:1', '\x28b52ffd6501f106c51000e2e05b205009ec204eb90d5900f4e1eb0b719f81e8baf2a299dea464959ab56616d33101000d8ff0cc03c59f7051a6fcc3944d828cb6079acccb83fcc98020831dc0d94c64f46a89d981e472f8c9801ca67c140432d4627fbe7857a5c6dcd3aef7634681074e00738a1d73ecbd2392d808f6ef0a574414c6d78a44d6b4b146f026cab54baabdd3aeda55bd07925389ff24cf2b480622a25bc8ac796f6bc28fa87aaf9519591a615b6d9f39b3d7ccd74b0cd9ff84b5e8cc9c6e443c75cdad084ca23254cf9d638006b46903d49933a1cd40013450f338e8400c3c7090e1dc25c7760f249783afa55897045e4fafedee4ac52766115fca4f9ac7293e01260a06b8145329047e5166c12845641a47fe53cc8629a2128be21304e8404c23e13fc84013a1f945998756ccf9ad3e36a9a492f3cea77116fe7983a75168d191c5547b7f4b3b2ea8cf91d66d16b52d27ab56f5326f6ff3d4ead83ed8122ca5abd49f3d7687b07a2daaeaf7f47d5b1feca8d05fd2ef5e3d20700208460248ea01560ad78a0df8c5059624878d18c01d955744c139800c31b0465a608a32404f3d0c675acc396b1ef83378617b1f90c3b8b289e2bc7938e7d4bee72cf8b10336685e7388e4ca33e27bc45d20cef946a981738580f4397bc2bc277633c6c1a574e077708ce71961209e854a580072ac1fc2f6eb44bf7ec99bcd9081c950882d6719f864ca5a992db77d8651c91841ae4785a8734fc2e741b50f32ea96155b9f70e1');
INSERT INTO gateway_audit.records VALUES (-239489311727449, 'forwarded:1', '\xcad1aeb8868bb206e2e309');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xcad1aeb8868bb206e2e309');
INSERT INTO gateway_audit.records VALUES (-141474002069979, 'forwarded:1', '\xcad1aeb8868bb206e2e309');
INSERT INTO gateway_audit.records VALUES (-21561293913125, 'forwarded:1', '\xcad1aeb8868bb206e2e309');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\xcad1aeb8868bb206e2e309');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\xcad1aeb8868bb206e2e309');
INSERT INTO gateway_audit.records VALUES (1798990866619838, 'forwarded:1', '\x28b52ffd6501aa04b50b0052953d1f6067f3000b37b28b8faff5a81d552b6558c149e1b99948c63652018190cb01a935e2b51cb1aa90208df9cd239882512141a6d4de94eb4e1a6bbea2926b2333b7cba5da2446b84e35cfeffe82a6be33bfc245a9f4914a19798ae6ef54c353847e4dc45330e4ccdea10b528095a9a7700ef93b7441be26225269a324a738ca014ec39f82ab32bf91ae5aabd60ce0e0346a630fb51296091880056346fd0e5d90c39dd32e068a25d4dc7e24e7ea3562c4e8486d348fa006d83c41c32092d91aa6c50ed56a65fab8ec9cda94a2ef84cc59ff628cbb1daa19317eadde6a01e76ddee3997b6e73c6f9bfdd5a5c4f5c6dcb98162ed930760c2b0001a90d4e05983c74616c4f1175a939cee9620414a486803f64bfa65128dfcfa4c66ca526132d33f87bcf1a2fcc4ac91ab854031552eee08b0cfd623ebe06662ec35bcce0d33da10601429753cfd5036e20e5769edc61852b0b0689aeba09b93c9d5913300013ae259311e4ba5121ea724fc29d07d5f620a36e590144efa31b');
INSERT INTO gateway_audit.records VALUES (-248736138447863, 'forwarded:1', '\xfcf6f8b8868bb206a2da49');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xfcf6f8b8868bb206a2da49');
INSERT INTO gateway_audit.records VALUES (-165716927953487, 'forwarded:1', '\xfcf6f8b8868bb206a2da49');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\xfcf6f8b8868bb206a2da49');
INSERT INTO gateway_audit.records VALUES (1798990867226365, 'forwarded:1', '\x28b52ffd450001bb023d0b00d2553e1e5049eb40a9b69ffb0cf3107ad99763135dd76259ea6453a3a19898a1f3f4868555edf0333261b44aa753426d6174adfc5b6aea22bb3657adab9f29dc756efd7b77d342edfc07824056fa0882ba96b73a53afcbd639b89461e10f96f94cfce98964ca37a6540e53b07a6616bc34e44f05680ac7ed2c5acfc88441e05399a650ae7f2a4063ca25414c6112038f056f0ab3670f6a3027421500012f0c634649130828ed3372262c39eeb7071d7458dae988e3107ff90485e0301d712c3fb02809486ceb492dd6db7aa4878a9c6b4d09b2465fbcf615a3ddc59bd261e86d3fb5018c7491b25da4adc60af6a114a2e554f1d18a40e8ea7a51fcdd24002b8443a77206bc204c0593f90a673335eb15c3d80ac2a06533eeebc52f49c09b66b04b8e80afa7d2b32b3c4dc09fdb6f87b6575e2a8520d51d3c730d2c58068c5b07b012b0b6dc155e6e304c56b309f9a889989089b59824b3b96e5488badc9370e741b53dc8a85b5670118c0d');
INSERT INTO gateway_audit.records VALUES (-280632731174283, 'forwarded:1', '\xfafbc2b9868bb206984e');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xfafbc2b9868bb206984e');
INSERT INTO gateway_audit.records VALUES (-165716927953487, 'forwarded:1', '\xfafbc2b9868bb206984e');
INSERT INTO gateway_audit.records VALUES (-158930505116679, 'forwarded:1', '\xfafbc2b9868bb206984e');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\xfafbc2b9868bb206984e');
INSERT INTO gateway_audit.records VALUES (1798990867837628, 'forwarded:1', '\x28b52ffd4500019c02b509002291321f70377500630882868838e4a19b9811be56130048cd4d49cac4e6d7ff5af305844627945223d6554569bf91f34357f03d1fb6caf6b0939b27f97693f7b7088d756622e22dc8f222c39983fb2c4dcc2c07a4a0c5443407f369669603f222c321715918a0398c41d114c43387d9b300a988b190898081769867569407035d66966878b4b8d91e3d7a1e6d6c8564f108168903b54e59eded29a47229dc5235ef4cfd3eddee5adb1ea3e5e4cbeabcb26de62bc09aabf949bbf14b2074ecf9a0ba4ca975b6f797fbbb964b1e240014849bcd224318910101087340baae22c7cc725bc588a6825c60d9c2f57a004a1238a61970924740416a06e36bebd5a148214874078f5c03eb9501d3d601ac048c2d7775f71404932b9a303b935866c22064620126c940ae1b15a22ef724dc79506d0f32ea9615733ea508');
INSERT INTO gateway_audit.records VALUES (-280632731174283, 'forwarded:1', '\xf8ca8dba868bb206e25e');
INSERT INTO gateway_audit.records VALUES (-199364496824152, 'forwarded:1', '\xf8ca8dba868bb206e25e');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xf8ca8dba868bb206e25e');
INSERT INTO gateway_audit.records VALUES (-158930505116679, 'forwarded:1', '\xf8ca8dba868bb206e25e');
INSERT INTO gateway_audit.records VALUES (1798990868558380, 'forwarded:1', '\x28b52ffd65011720351e00e2f896206049dc105dc48e02fb8b6ef5b79d93613b053048999949995452690fc9c60006afca5f79d29c44b3e024ba76a9e3e3b1331d7cb094f99bbe99a64e92fd2339d62e2a23afdf6c7a2c3b924dbfdd9282bea9155fa9216b6b1dd355a8ad30df639040e292c6513c6e8192b6a0c720b7701477a0c6611ee29ac641907312c8f2b405b298cd96597f57e2b2593a943dd2e2dac4ef9b90e370dfbdbf0a99e32b64ac1e8312f73c0e71160ae414da82181a02426e7948c079c8a0619a45c2730bf414eec0258e96609a426b120a14f971193eb35cd5eea8bc1b97e72e536c3b15ba2f57fdf58fac5cd3957fb7af6beb526badab66ec759bb1566f85adf80a1b9f39ee2f5e56ceddad9c3399b676fbfe7ac5ba5cbdaa33cde589a97eb9aa5fbbff6c3399ea5e548eb919b0acdb9df3171a4ae1380964d030a8a1a7a1c42914ce7bd0d316d06390f3a0c3e3109887189a86801ce721e4968716830467b13c94b8e7690af4b40521b7101808a3719ee616c6c128489844536818c455384e42493e9b72fbe62644dd9190b14daac74a49ebd5e9989b597e2affba23572f2a4d9322db92276d132e4549df107de6783f3359170d1a2711f0da822c65665c8882bde9965bd9b4b87dc2e69b9a4392c4cb4ce143011a9211c66bdc53f0b8c7701887a5a85636c278100a12ed39cf38f0b27b0c47c17b168c621c0c46d192c6190723550624c57b4b72060cdac1f0b55013820226c2781ee3cad62252a142e59aaf2dc8c21d2c9c85cf2361cbcdbd7e62c96ae91b6fea759e8e4cc6b239c61a1579d5232217c149b0302526ef555eaef02bcec995fdd45cd9b41a23c96522ce8e0580822080020800002aa90302eb873c467a0e5ec783ff6643dab781bc6c7282d2d7cc59f3b26527b9c89d5417cce33214eed97631e5b46426d8435c587414c5c063096e969cbe580b29939d057fe92cee2ce6ccbc8399f4a693a81ba71254b9726be502d2597b4069c3e96029334fcb3fa92cd0bc665f51d5f454ffb3d8bc65ab869eea7f6a9bac6c15d6d3f7cf97164c51b6cae769f167b179cd560d3d2dfe2c36afd9ea915b48cbb17c2a9a7cbc326539a5f8d4b474f853d9e4631628db9132d42919210e88a945440fdcc0e8c8438c689c011219a6507b0440163df08295d705dfc039c5014f5320400324707394d544d04357c8473b4cdd01fee0e295aa9d7b1899c0f4391f4afce867b0616ea4cf80e60c7860734a4776e418cb896d04d5c821c616f2a6e83c6104d4d450f803f67b317d062247bae8078f7c60bd1b30ed1dc025600cdcd5c5a7209c2b5a353b12cb2c8390b5001332902ba34254722f427a836a3cc8a8a3567aa731ae');
INSERT INTO gateway_audit.records VALUES (-280632731174283, 'forwarded:1', '\xd8c8e5ba868bb2069c9a0d');
INSERT INTO gateway_audit.records VALUES (-199364496824152, 'forwarded:1', '\xd8c8e5ba868bb2069c9a0d');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xd8c8e5ba868bb2069c9a0d');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xd8c8e5ba868bb2069c9a0d');
INSERT INTO gateway_audit.records VALUES (-111080221307547, 'forwarded:1', '\xd8c8e5ba868bb2069c9a0d');
INSERT INTO gateway_audit.records VALUES (-84209308925693, 'forwarded:1', '\xd8c8e5ba868bb2069c9a0d');
INSERT INTO gateway_audit.records VALUES (-71338881185077, 'forwarded:1', '\xd8c8e5ba868bb2069c9a0d');
INSERT INTO gateway_audit.records VALUES (-50875441600097, 'forwarded:1', '\xd8c8e5ba868bb2069c9a0d');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\xd8c8e5ba868bb2069c9a0d');
INSERT INTO gateway_audit.records VALUES (1798990899110901, 'forwarded:1', '\x28b52ffd6501ec0805140062297322200fec00fe23f21b9df817e1a6584607205602880ab2bd91950c7ab1c50284019807cef3e0d52a61f687800f365becb5ecdb6bf5d9505f8baeec6b2a632579795bb3668c1f32533e9ffe58d99a51dddbf5dd7aba2b2783ed12069ccbf38fa5ad9dff117c94f33eb7f8c155532d7472415d964ef9b5eb938ed1099b69965331bbc7cddc2e3be70c6357f0277b535d7451997d57b6d229a3b877dfa5ff87494a6aa0e3911afd3ad9f656b2ad9695044512f31fa902a0e7e7e3405fd11b7caeb55467ecf49d7495fd5edf8acb556cea3973af2d27afa362d87a70e7728c2eeca7923d57c7bdaaa46b8fe302c858c5fd942b296a1e5aa08f30626af83a60e444a9e1fd3ec2884b043d124c6aa4d97c6a244e38401f5114a18e01046c30a792a624886269ddab94c2e235278cd776626850284038605808120a169687018702860103e41f4204de11618484ff3415c8e320178e03421c2742207881201f1121caa302790b0881201f112525350e04ff498df4d13b1e148e6c2496871ae701fdd3d46b5738d96493a6386042c7d15c38f3f989c7b950edad7e45b78c35aef894d9b93af694b239ddc519db7dd5dab512b70abbb298a15779b5b573862afa8bd3d53983ca6c73654c6b85fb60fbbf412090420860f03c24e38d0aacd92c116842ae8e259bb03371430fc82404a5afb990f1d95a792e8c00fe3350e640eb00dfd731e83d4840b2d17988c08a32637c461a401ac6eb863204ff7167f0469ce0149faf05bb484032c8c945d0110340dc1be6509b9ce0f439271abe0055374498778fcfbf1f01f811d47af0171a18831ebebdc1f374220802b4cb9d33b743960f3534e40f3701e0a1abd22445b4634ed618724d54882af724741e54fb20a30e5a0100020d76');
INSERT INTO gateway_audit.records VALUES (-252613206034965, 'forwarded:1', '\xea8ff7d7868bb206a4b305');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'forwarded:1', '\xea8ff7d7868bb206a4b305');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xea8ff7d7868bb206a4b305');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xea8ff7d7868bb206a4b305');
INSERT INTO gateway_audit.records VALUES (-111080221307547, 'forwarded:1', '\xea8ff7d7868bb206a4b305');
INSERT INTO gateway_audit.records VALUES (-66114558659222, 'forwarded:1', '\xea8ff7d7868bb206a4b305');
INSERT INTO gateway_audit.records VALUES (-32966779641262, 'forwarded:1', '\xea8ff7d7868bb206a4b305');
INSERT INTO gateway_audit.records VALUES (-20748128940942, 'forwarded:1', '\xea8ff7d7868bb206a4b305');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\xea8ff7d7868bb206a4b305');
INSERT INTO gateway_audit.records VALUES (1798990900114573, 'unchanged:1', '\x28b52ffd450001e7000d0600424b211c7009da011c81c93243c56c5a1bf500006c769bdd2e47e1f3ffaef7028685c3225a29838423468c6c31ade48a9a61e65665ebe6de00e626aac7ee3609273808ac0323157b1092717c72814fe90b92a1f07c6a68780dea7254064a3fb30cdbaba47131d66bbb5dee88e5b93c7a00687556db8b88aff0438c656eba763bebceb190e7ff370a1300e77bf0f0e5d47b07772fb6e73504f0cbc20892d72bdd352f42d249d7b8f576e98aba5c5c5d39e7ba5121ea722fc2f506d5f620a36e590188a5ae9b');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\x9ad2f1d8868bb20600');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'unchanged:1', '\x9ad2f1d8868bb20600');
INSERT INTO gateway_audit.records VALUES (-188780045165057, 'unchanged:1', '\x9ad2f1d8868bb20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\x9ad2f1d8868bb20600');
INSERT INTO gateway_audit.records VALUES (1798990901117937, 'unchanged:1', '\x28b52ffd450001e6000d0600424b211b90316d2bff6f976e8c5eb4a9b1ca664428332933290f2bc2746727828141aba2394440162c58daf867c9653ceefecc8efffe5d70ffc28c30b3b75086a4d04b20ed6804d090643565acd6d6a12102cb93518ff7617f8a9974bc760ff5d599453707bff9b54f66c945b98893a07889d7c7c1de3c6bec64dcb2ff3d9bbdf4baae137642e6011300e67b70f0e5b47b07732f36e73504f0cbc20890d7abdc35af41d209d7b8d576e97aba5c545d39d7ba51e1e972afc19d07d5f620a36e5901080db1eb');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\xe28fecd9868bb20600');
INSERT INTO gateway_audit.records VALUES (-200497206710729, 'unchanged:1', '\xe28fecd9868bb20600');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'unchanged:1', '\xe28fecd9868bb20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xe28fecd9868bb20600');
INSERT INTO gateway_audit.records VALUES (1798990902126834, 'renewal:1', '\x28b52ffd4500011001350600728b211c80076c009b14afd69b61454409c4e56c9f9b4b92b22fc2369bb978010009019b79b482831b1f1f8bfa1b470aee5ef1f07c66c3fba277ab85346050483b10452b325bb8f19062f6e4d5814885222808844edc79727d3dd34c64db45ad93415b9d574a52f9b9046fa01a4e0de404f276b7cd3684511d5d288d511ebb82d4d477d9e1b4666f05150010c4c115084e0f8891191048603835b8407e79157802c78defcc754bace7a52be0e500764db22e132b8400b96e5488badc8b70bd41b53dc8a85b5678a41b22');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'renewal:1', '\xe4a3e7da868bb20600');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'renewal:1', '\xe4a3e7da868bb20600');
INSERT INTO gateway_audit.records VALUES (-91898311128427, 'renewal:1', '\xe4a3e7da868bb20600');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'renewal:1', '\xe4a3e7da868bb20600');
INSERT INTO gateway_audit.records VALUES (1798990902130058, 'unchanged:1', '\x28b52ffd450001a802bd0900c2d2331e6069d301a051dffefb3a35bd11420d8c87a0836637d9cd3a8243002e391888de0b8572409038142896845050588d37ff4164d91b494b08051df4276def985e69a6a93eac75906325272de9262f73e2e3bdef27676f9bc273becc61ad6344eb93f95f2fc04240671a1642c2196698d1d86ec6f11abbfbefbafdfbf780fb1bbb87ddb51ad02161c84228cbe963b12889b420242d4b32581485e4b796eccdc9174ad0d426d5b27c54a8e6c8f6ebbbcf7f67a01ea7c79e405a9d559f9410e7eb49456512452a79d4b2d42bc4f64c37072300112f733e8b0032dfcbb3e8549b3c01c4775a1c8140780022d9afcbc2d0646140823c0006401f9839a179eadbf9f33d78f872eabd83bb17dbf31a02f8656104c9eb95ee9a1721e9a46bdc7abb74455d2eaeae9c73dda81075b927e1ce836a7b9051b7ac7adf25e2');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\x94d6e7da868bb206f89001');
INSERT INTO gateway_audit.records VALUES (-235533307639218, 'unchanged:1', '\x94d6e7da868bb206f89001');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'unchanged:1', '\x94d6e7da868bb206f89001');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\x94d6e7da868bb206f89001');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'unchanged:1', '\x94d6e7da868bb206f89001');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'unchanged:1', '\x94d6e7da868bb206f89001');
INSERT INTO gateway_audit.records VALUES (-66522865809363, 'unchanged:1', '\x94d6e7da868bb206f89001');
INSERT INTO gateway_audit.records VALUES (1798990902128753, 'ownership:1', '\x28b52ffd65011203b50700524e271c80276c00cc969ee8adc9d54434cc22237b4972a7272e252013c0d40b67d5d4eb7317e18baa2ab53e3b20820cdd492bc9375d294f4e014808d8df680507373c3c160bf9b8c45d271edad8986256f36eb3a0060c0a3744914889caaa497888963df742142ab1081205425226dde492f32c7f649b342da9827648f74af2a7413cdec0345c1ac809dc76b63557a7be9ce735631f535e6937682d89aa7f361e000d10260224038884803801f8332fb670200118190614a486007f1544e725888333109c261083110836fd35028c53830be897570197f29def6e4910bd7425bc1cc8ae91c575d142d4e55e84eb0daaed4146ddb20283c12589');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xe2c1e7da868bb2068c41');
INSERT INTO gateway_audit.records VALUES (-143973724231522, 'ownership:1', '\xe2c1e7da868bb2068c41');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'ownership:1', '\xe2c1e7da868bb2068c41');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'ownership:1', '\xe2c1e7da868bb2068c41');
INSERT INTO gateway_audit.records VALUES (-41442450419094, 'ownership:1', '\xe2c1e7da868bb2068c41');
INSERT INTO gateway_audit.segments VALUES ('forwarded:1', 1798990855622086, 1798990899110901, 22092);
INSERT INTO gateway_audit.segments VALUES ('renewal:1', 1798990902126834, 1798990902126834, 775);
INSERT INTO gateway_audit.segments VALUES ('unchanged:1', 1798990856010185, 1798990902130058, 7354);
INSERT INTO gateway_audit.segments VALUES ('ownership:1', 1798990855978615, 1798990902128753, 7029);
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-03 15:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 3, 0, 1, 0, 0, 0, 'address', '127.0.0.1');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-03 15:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 0, 0, 0, 'key', 'oauth-client');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-03 15:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 15, 2, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-03 15:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 12, 0, 0, 9, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-03 15:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-03 15:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-03 15:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-03 15:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 2, 1, 1, 9, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-03 15:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 0, 0, 0, 11, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-03 00:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 15, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-03 00:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 12, 0, 0, 9, 0, 0, 0, 0, 0, 0, 0, 0, 11, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-03 00:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-03 00:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-03 00:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-03 00:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 5, 1, 2, 9, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-03 00:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 11, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-03 15:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 15, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-03 15:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 12, 0, 0, 9, 0, 0, 0, 0, 0, 0, 0, 0, 11, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-03 15:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-03 15:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-03 15:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-03 15:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 5, 1, 2, 9, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-03 15:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 11, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 15, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 12, 0, 0, 9, 0, 0, 0, 0, 0, 0, 0, 0, 11, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 5, 1, 2, 9, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 11, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_periods VALUES ('month', '2027-01-01 00:00:00+00', 43, 4, 4, 30, 1, 1680, 18);
INSERT INTO gateway_audit.usage_periods VALUES ('day', '2027-01-03 00:00:00+00', 43, 4, 4, 30, 1, 1680, 18);
INSERT INTO gateway_audit.usage_periods VALUES ('hour', '2027-01-03 15:00:00+00', 43, 4, 4, 30, 1, 3669, 18);
INSERT INTO gateway_audit.usage_writers VALUES ('MTS56TGNN5CNA2QIEQNENLRMJI', 18, '2027-01-03 15:41:45.262661+00');
INSERT INTO gateway_locks.additions VALUES ('days', 1, '2027-01-03 15:40:54.444022+00');
INSERT INTO gateway_locks.additions VALUES ('lines', 1, '2027-01-03 15:40:54.444022+00');
INSERT INTO gateway_locks.additions VALUES ('windows', 1, '2027-01-03 15:40:54.444022+00');
INSERT INTO gateway_locks.days VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2027-01-03 00:00:00+00', 1);
INSERT INTO gateway_locks.days VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2027-01-03 00:00:00+00', 3);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'KKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKK', '9d2de8ea-3ca2-46d4-bece-f055b5c581c3', 1798990855973833, '2027-01-03 16:40:55.973+00', '2027-01-03 15:40:55.973+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'migration', 'df61972f-5bcd-4b18-9484-fe7dfbf77787', 1798990855983909, '2027-04-03 15:40:55.983+00', '2027-01-03 15:40:55.983+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('7b245b59-e93c-4c8e-8164-c3789a74b54a', 'report:7', 'ebdaf7bc-2c69-4f99-b3fe-90cfa286779d', 1798990855993235, '2027-01-03 15:50:55.993+00', '2027-01-03 15:40:55.993+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'nightly.done', '9055d225-1dd4-4985-ba49-3c78a8e5dbc7', 1798990856032047, '2027-01-04 03:40:56.032+00', '2027-01-03 15:40:56.032+00', 'worker at 127.0.0.1 (started 2027-01-03T15:40:56.018Z)', false);
INSERT INTO gateway_locks.leases VALUES ('bdb84dd6-2968-4811-9b5b-1608b5e23432', 'sync:sk-lockgw_7TLRL2SqTLoqSVm4vVIJuyTew8Yf4uth1VcrCg', 'a9338ba0-ce25-4ed5-bc2e-735454a72bdb', 1798990856095396, '2027-01-03 15:50:56.095+00', '2027-01-03 15:40:56.095+00', 'worker sk-lockgw_7TLRL2SqTLoqSVm4vVIJuyTew8Yf4uth1VcrCg', false);
INSERT INTO gateway_locks.leases VALUES ('354e03cf-28dc-46c7-b334-140c1503c9dc', 'cleanup', 'e5ee5c51-9253-4fec-b875-c490d55b15bf', 1798990856060631, '2027-01-03 16:40:56.06+00', '2027-01-03 15:40:56.06+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'report:7', '03f45a36-f3aa-417e-8c85-e853b81974f4', 1798990855988860, '2027-01-03 15:50:55.988+00', '2027-01-03 15:40:55.988+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.lines VALUES ('354e03cf-28dc-46c7-b334-140c1503c9dc', 'cleanup', '\x010000017e85eef9427a2dc36213c000000000006236386438613862616137343536636403427a2dc362137000431990b0cd88bfa07e85eef90000', '2027-01-03 15:42:09.695+00');
INSERT INTO gateway_locks.lines VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'report:7', '\x010000017e85eef9427a2dc373a87000000000033964306234383763303262643134303900427a2dc377e80000431990b0d5fb9e707e85eef900003836643331666230616662646535663100427a2dc37826c000431990b0d638ead87e85eef900003735333164336630376435303962316500427a2dc378657000431990b0d6762dac7e85eef90000', '2027-01-03 15:43:41.119+00');
INSERT INTO gateway_locks.migrations VALUES (1, '2027-01-03 15:40:54.444022+00');
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff0325', 1798990854575004, 0, '2027-01-03 15:40:53.582596+00', '2027-01-03 15:40:00+00', 4, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('7b245b59-e93c-4c8e-8164-c3789a74b54a', 1798990855993235, 1, '2027-01-03 15:40:55.009501+00', '2027-01-03 15:40:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff0166', 1798990935223371, 0, '2027-01-03 15:42:14.223991+00', '2027-01-03 15:42:00+00', 4, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('354e03cf-28dc-46c7-b334-140c1503c9dc', 1798990902124077, 1, '2027-01-03 15:42:16.197285+00', '2027-01-03 15:42:00+00', 0, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 1798990856032047, 4, '2027-01-03 15:42:16.198691+00', '2027-01-03 15:42:00+00', 0, 0, '2027-01-03 15:41:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('bdb84dd6-2968-4811-9b5b-1608b5e23432', 1798990856122699, 1, '2027-01-03 15:42:16.199189+00', '2027-01-03 15:42:00+00', 0, 0, '2027-01-03 15:40:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('0101c216-d541-4b79-a3d4-397e6053b7d6', 0, 0, '2027-01-03 15:41:38.110229+00', '1970-01-01 00:00:00+00', 0, 0, '2027-01-03 15:41:00+00', 0, 0);
INSERT INTO gateway_locks.windows VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 3600, 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2027-01-03 16:00:00+00', 1);
INSERT INTO gateway_locks.windows VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 3600, 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2027-01-03 16:00:00+00', 3);
INSERT INTO gateway_locks.windows VALUES ('0101c216-d541-4b79-a3d4-397e6053b7d6', 43200, '30bb5746-c783-a528-e3cc-7d45af494d06', '2027-01-04 00:00:00+00', 2);
INSERT INTO gateway_locks.windows VALUES ('0101c216-d541-4b79-a3d4-397e6053b7d6', 3600, '00000000-0000-0000-0000-000000000000', '2027-01-03 16:00:00+00', 4);
INSERT INTO gateway_registry.changes VALUES (1, 'ae424639-1109-42e8-a605-7c9251b53874', '2027-01-03 15:40:55.527+00', '40338470-0a40-464c-87ed-573007b4646f', 'signup', '14f8806d-9dd9-4d70-bf1e-a4d2f1336731', '', '{"billing_day":17,"burst":20,"concurrent_requests":5,"credits_per_minute":1000,"locks_per_minute":2400,"name":"acme","plan":"pro","requests_per_day":1000000000000,"requests_per_hour":9000,"requests_per_minute":600,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (2, 'b162121d-9120-4639-871b-fa7cc233fb75', '2027-01-03 15:40:55.629+00', '3a8ff783-6419-4fef-98fb-55f15e372bea', 'signup', '14f8806d-9dd9-4d70-bf1e-a4d2f1336731', 'key_4f1273608ac20f82', '{"sha256":"4f1273608ac20f822b8a3f8da40ecaaf5d23d06430d0d75268a768f8f3c77f42","label":"server","last_four":"****","role":"service_role","permissions":["orders","locks.manage"]}');
INSERT INTO gateway_registry.changes VALUES (3, 'b8dbb162-ed28-4137-895d-477cfa7c82f3', '2027-01-03 15:40:55.648+00', '7fca4dfe-75ba-49bc-a2b3-9a1a28d27983', 'signup', '14f8806d-9dd9-4d70-bf1e-a4d2f1336731', 'key_260a0cef9f22ffbc', '{"sha256":"260a0cef9f22ffbc7da02fb129ca870fa407d127f8de361229272994245e663a","last_four":"FdtI","role":"anon","expires_at":"2112-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (4, '4edea9b6-9746-4230-9577-22c4e00ea85a', '2027-01-03 15:40:55.663+00', '64e921f7-1ca7-4317-872f-4a1fbc5b454e', 'signup', '14f8806d-9dd9-4d70-bf1e-a4d2f1336731', 'key_9aed92fc35328a41', '{"sha256":"9aed92fc35328a419bcacb650bda38f60c76d0403b317566fda5d5d77a3d2dcb","label":"leaked","last_four":"crCg","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (5, '01940134-859d-439a-89b6-35707b68f268', '2027-01-03 15:40:55.68+00', 'f1abb876-1441-4de1-98c3-0262625a53ac', 'signup', '14f8806d-9dd9-4d70-bf1e-a4d2f1336731', 'key_9aed92fc35328a41', '{"sha256":"9aed92fc35328a419bcacb650bda38f60c76d0403b317566fda5d5d77a3d2dcb","label":"leaked","last_four":"crCg","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (6, 'fa9c1b56-4f51-4d21-88bb-fd4ce897ef40', '2027-01-03 15:40:55.7+00', '2db11186-fcb2-448b-a05e-e656e8b5e927', 'signup', '14f8806d-9dd9-4d70-bf1e-a4d2f1336731', 'key_cdfe6ba89e6bb85b', '{"sha256":"cdfe6ba89e6bb85b4ab7ec039583f91500f1356099188c7983f9417712f0376b","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (7, 'becd828f-2231-4a9c-8db8-af79f41e32c1', '2027-01-03 15:40:55.71+00', 'f027df2a-ba61-44df-95ba-e3614b3cf884', 'signup', '14f8806d-9dd9-4d70-bf1e-a4d2f1336731', 'key_cdfe6ba89e6bb85b', '{"sha256":"cdfe6ba89e6bb85b4ab7ec039583f91500f1356099188c7983f9417712f0376b","last_four":"****","role":"service_role","expires_at":"2020-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (8, '7a79b407-bbfd-411b-a5cf-c67a36867408', '2027-01-03 15:40:55.727+00', 'e5289bcc-863b-4b2a-8b96-9561a20f2431', 'signup', '14f8806d-9dd9-4d70-bf1e-a4d2f1336731', 'deploy-1', '{"revoked":true,"signed":true}');
INSERT INTO gateway_registry.changes VALUES (9, 'c179d4ad-f891-4faf-b396-3fc6a9b167e8', '2027-01-03 15:40:55.74+00', 'a21e622f-8998-466e-adf3-6787f1fee45a', 'signup', '79f0268b-b064-4d5b-bc23-451fbc2d1673', '', '{"name":"gone","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (10, '6e313333-a0e1-4202-b2bf-ed3e0bc9c8a0', '2027-01-03 15:40:55.75+00', 'b032edf8-7f4c-45ea-b963-5c134c37ad40', 'signup', '79f0268b-b064-4d5b-bc23-451fbc2d1673', 'key_26a444a936463f25', '{"sha256":"26a444a936463f259797174e2cd407cee52aa882303d522e40d5b52a7b05f362","last_four":"mP2U","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (11, '0f7a9b4a-056b-4673-8dfb-4ebd2d92b8a4', '2027-01-03 15:40:55.765+00', '2ee90388-8341-44d7-a09a-ff0aa5c0610a', 'signup', '79f0268b-b064-4d5b-bc23-451fbc2d1673', '', '{"name":"gone","plan":"free","removed":true,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (12, '3139ae73-8be6-4233-82ea-472900d4cc4e', '2027-01-03 15:40:55.765+00', '2ee90388-8341-44d7-a09a-ff0aa5c0610a', 'signup', '79f0268b-b064-4d5b-bc23-451fbc2d1673', 'key_26a444a936463f25', '{"sha256":"26a444a936463f259797174e2cd407cee52aa882303d522e40d5b52a7b05f362","last_four":"mP2U","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (13, '65be9ae9-a1d6-428f-9b3c-dea4e95bb4f3', '2027-01-03 15:40:55.787+00', '88b3b986-f83c-46c5-b8b0-7ce9c69ae20b', 'signup', '73922a55-be56-4385-af68-8a73f29b6354', '', '{"name":"unpaid","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (14, 'b5d166ae-a52b-4b79-88d5-60ac2fca160a', '2027-01-03 15:40:55.801+00', '5eb69ce1-dbff-41a6-b8fe-fc9d954ae46c', 'signup', '73922a55-be56-4385-af68-8a73f29b6354', 'key_d0e892076b43c4b3', '{"sha256":"d0e892076b43c4b367773d2109261ff1ef0c895ab1dd0cd559de742c032ca17e","last_four":"6G04","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (15, '11ed35d5-f37c-4083-8180-40e3428b0e51', '2027-01-03 15:40:55.82+00', 'ca48c31a-2cb6-4661-8197-be67f2d91092', 'signup', '73922a55-be56-4385-af68-8a73f29b6354', '', '{"name":"unpaid","plan":"free","suspended":"fully"}');
INSERT INTO gateway_registry.migrations VALUES (1, '2027-01-03 15:40:55.23473+00');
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
