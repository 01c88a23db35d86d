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
INSERT INTO gateway_audit.additions VALUES ('history', 1, '2027-01-04 14:04:49.251725+00');
INSERT INTO gateway_audit.additions VALUES ('history', 2, '2027-01-04 14:04:49.251725+00');
INSERT INTO gateway_audit.additions VALUES ('lists', 1, '2027-01-04 14:04:49.251725+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 1, '2027-01-04 14:04:49.251725+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 2, '2027-01-04 14:04:49.251725+00');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'store', 'origin', '{"began":"2027-01-04T14:04:47.569492558Z","copied":"2027-01-04T14:04:49.315665704Z","source_used":"2027-01-04T14:04:48.676558112Z","unfinished":true,"used_anyway":true}');
INSERT INTO gateway_audit.lists VALUES ('keys', '90628042-d930-44e5-b2fd-9f678630518e', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-04T14:04:50.312Z","last_used":"2027-01-04T14:04:50.364Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-04T14:04:50.328Z","last_used":"2027-01-04T14:04:50.334Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-04T14:04:50.372Z","last_used":"2027-01-04T14:04:54.29Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-04T14:04:50.392Z","last_used":"2027-01-04T14:04:53.511Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'f4867b54-5b53-4186-8468-7936163c9019', 'signup', '{"role":"service_role","permissions":["registry.manage"],"first_used":"2027-01-04T14:04:49.886Z","last_used":"2027-01-04T14:04:50.259Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '90628042-d930-44e5-b2fd-9f678630518e', 'leaked', '{"role":"service_role","permissions":["*"],"revoked":true,"first_used":"2027-01-04T14:04:55.313Z","last_used":"2027-01-04T14:04:55.313Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '0101c216-d541-4b79-a3d4-397e6053b7d6', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-04T14:04:55.315Z","last_used":"2027-01-04T14:04:55.319Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '5e1636ad-3b22-4990-be2c-4147652a18df', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-04T14:04:56.322Z","last_used":"2027-01-04T14:04:58.811Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-04T14:04:57.585Z","last_used":"2027-01-04T14:04:58.792Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'oauth-client', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-04T14:04:55.314Z","last_used":"2027-01-04T14:04:55.314Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '90628042-d930-44e5-b2fd-9f678630518e', 'website', '{"role":"anon","first_used":"2027-01-04T14:04:55.298Z","last_used":"2027-01-04T14:04:55.307Z"}');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'gateway', 'J5Z67GDF4PGJ6Z4SIIU6SPAXKL', '{"gateway":"vm-14047","reported":"2027-01-04T14:05:49.627243327Z","written":"2027-01-04T14:05:49.625775615Z"}');
INSERT INTO gateway_audit.lists VALUES ('registry_receipts', 'all', 'receipts', '{"receipts":[{"number":15,"stamp":"bcb79fa6-fe62-46c5-b47d-6ee8498edcf6","time":"2027-01-04T14:04:50.226Z"}]}');
INSERT INTO gateway_audit.lists VALUES ('jobs', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 'export:sk-lockgw_ucKfO73DcdWL2aRwvMHIW0Jpn2bxPVpL477AGl', '{"first_attempt":"2027-01-04T14:04:50.415Z","overdue_seconds":129600,"overdue_set":"2027-01-04T14:04:50.42Z","last_failure":{"worker":"worker at 127.0.0.1","started_at":"2027-01-04T14:04:50.415Z","ended_at":"2027-01-04T14:04:50.42Z","reason":"rejected sk-[token]","duration_seconds":0.005},"start":{"started_at":"2027-01-04T14:04:50.415Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '90628042-d930-44e5-b2fd-9f678630518e', 'nightly', '{"first_attempt":"2027-01-04T14:04:50.342Z","overdue_seconds":129600,"overdue_set":"2027-01-04T14:04:50.358Z","last_success":{"worker":"worker at 127.0.0.1","started_at":"2027-01-04T14:04:50.342Z","ended_at":"2027-01-04T14:04:50.358Z","duration_seconds":0.016},"period_seconds":43200,"start":{"started_at":"2027-01-04T14:04:50.342Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'backup', '{"first_attempt":"2027-01-04T14:04:50.372Z","overdue_seconds":129600,"overdue_set":"2027-01-04T14:04:50.376Z","last_failure":{"worker":"worker at 127.0.0.1","started_at":"2027-01-04T14:04:50.372Z","ended_at":"2027-01-04T14:04:50.376Z","reason":"exit code 1","duration_seconds":0.004},"start":{"started_at":"2027-01-04T14:04:50.372Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'cleanup', '{"first_attempt":"2027-01-04T14:04:50.383Z","overdue_seconds":806400,"overdue_set":"2027-01-04T14:04:50.383Z","start":{"started_at":"2027-01-04T14:04:50.383Z","worker":"cron-3 pid 4711","owner":"7dbc776d6398cd1d","expires_at":"2027-01-04T15:04:50.383Z"}}');
INSERT INTO gateway_audit.lists VALUES ('admitted', 'all', 'credentials', '[{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"400555952703881851","used":1799071529},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"768004265824798621","used":1799071529},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"4924515144554863382","used":1799071529},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"14292763867976306594","used":1799071529},{"project_id":"7b245b59-e93c-4c8e-8164-c3789a74b54a","hash":"90108739689876818","used":1799071519},{"project_id":"0101c216-d541-4b79-a3d4-397e6053b7d6","hash":"8049107079760045183","used":1799071519},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"988141169166908","used":1799071489},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"4111825726147695087","used":1799071489},{"project_id":"5e1636ad-3b22-4990-be2c-4147652a18df","hash":"4160325716101481941","used":1799071489},{"project_id":"ea19911b-7e46-45a8-a3d9-828ea549db18","hash":"5198195108414017454","used":1799071489},{"project_id":"bdb84dd6-2968-4811-9b5b-1608b5e23432","hash":"5669647958457306875","used":1799071489},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"5845852597055113763","used":1799071489},{"project_id":"bdb84dd6-2968-4811-9b5b-1608b5e23432","hash":"6773693099328774296","used":1799071489},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"8085405358022155683","used":1799071489},{"project_id":"0101c216-d541-4b79-a3d4-397e6053b7d6","hash":"9759774983461475347","used":1799071489},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"10219144823896282039","used":1799071489,"public":true},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"11036062712848018124","used":1799071489},{"project_id":"7b245b59-e93c-4c8e-8164-c3789a74b54a","hash":"13367165570108332842","used":1799071489},{"project_id":"7b245b59-e93c-4c8e-8164-c3789a74b54a","hash":"15032789423979466510","used":1799071489},{"project_id":"bdb84dd6-2968-4811-9b5b-1608b5e23432","hash":"15612081186168541670","used":1799071489},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"15877043321620077340","used":1799071489},{"project_id":"5e1636ad-3b22-4990-be2c-4147652a18df","hash":"16106830588481513212","used":1799071489},{"project_id":"ea19911b-7e46-45a8-a3d9-828ea549db18","hash":"17849692531665279703","used":1799071489}]');
INSERT INTO gateway_audit.lists VALUES ('gateways', 'all', 'CHTVXBLDELRXCFDCIE42ZFXGAA', '{"name":"vm-14047","version":"4225b4a0","policy_version":"e4a3b098d3e4","warnings":["requests were billed an estimate in the last five minutes, on /chat (lowered_number): a stream reported a total and then lowered it, and the higher total was billed; have the API send only actual totals, or offer customers a different endpoint","requests were billed an estimate in the last five minutes, on /answer (no_number): a response had no whole number in its cost field; check the route''s cost_field, and have the API send its usage in every response, uncompressed. An OpenAI-style chat stream needs stream_options.include_usage","a key with a scope but no list of permissions was used in the last 15 minutes: OAuth''s scope claims (scope, scp) don''t limit a service-role key, so it has all permissions; to restrict it, add a permissions claim or, if its issuer is in the policy, set permissions in that issuer''s rule. The service log has its project and id","policy.yaml:20: name: the value from this \u003c\u003c is ignored because the \u003c\u003c on line 20 comes first, although most YAML tools use the last; replace the \u003c\u003c keys with one list that starts with the anchor that should win, as in \u003c\u003c: [*strict, *base]"],"problem_count":0,"failing_instances":[{"service":"https://127.0.0.1:42169","host":"127.0.0.1:42169","address":"127.0.0.1:42169","state":"unreachable"}],"failing_issuers":[],"problems":[],"secret_fingerprints":["b34c2cf6"],"policy_loaded_at":"2027-01-04T14:04:49.473Z","revocations_digest":"e915041cdf55","signing_keys_digest":"545a59763cc9","registry_change":15,"open_streams":1,"started_at":"2027-01-04T14:04:49.72Z","reported_at":"2027-01-04T14:05:59.762Z","uptime_seconds":70,"silent":false,"has_usage_heartbeat":true}');
INSERT INTO gateway_audit.migrations VALUES (1, '2027-01-04 14:04:49.251725+00');
INSERT INTO gateway_audit.notes VALUES ('inherited', '32');
INSERT INTO gateway_audit.notes VALUES ('unindexed', '1799071489744194');
INSERT INTO gateway_audit.notes VALUES ('gateway:32ZLB3CHFIUEKXSUIAMXFOCJ7X:ids', '114 1799071551875488 1799071574124346 vm-14047');
INSERT INTO gateway_audit.records VALUES (1799071490118123, 'forwarded:1', '\x28b52ffd65011e0bd50f0062255e1e4013610764a10f45362422a2f8b55f5d842b36d9cd70cb8f292acaf33501fe4b12d1382a242c54fac62dab878b35e1aa32659739b2b1634eed95bf95bd5fd56d26892a5db57bf1178388cd0101c3c0e1f7a6fb374a65d0e94f865631b669a9ed35b292d85910ab122fa9fcb9a8476e95b3e01644d86cc59131f348ed18f396f8f42a679547d2d707139ad6cc5df46f070e15f130603040302878e4bcf772e4f6ec321795dad98d113a5696d5165267a98f929f263b71ccd2a87f476e19292e474f6fb7f12963aea9b6aba8ede9cb36699f30e27fb7e3f3bf9b65527173d65c8cad6335c55f5b83d0bbee7a92c4e050118f85042f8b7efe6adf24744e42542cf51d4b28d5f050b2cd4b6b51027404b49ea24d6c203972a48bb2927c34e7dc59cf078fb2a36c8c8f522bae6787adcba87c603c1a14382e3230201ed4858506c50304c6e33d4a46ce6f7356377654cb3d6bbaa7d975b5a222b33b7915d0135064d0333c6b37bb5b564d426de89cb7d6a276b9c7de5b219b0f2e20e06220523b31ca2c9cf06645051a10a843c48792e6bd90a2285104a2cc685e4ae58d4a247c28a93b56121e77fa8042048a122181bf4830fa355d893a52930b49fc95de7b2a52430098f402b97f7c3bed1039ac487126bebd3a8fc7c1e5e6cacdeeda8fcf8b68f9ca4488c3cae478ae4485a8734fc2f3a09a071975d50ac3956e33');
INSERT INTO gateway_audit.records VALUES (-207142586161373, 'forwarded:1', '\xd6c7c091df8fb206faec10');
INSERT INTO gateway_audit.records VALUES (-204318723998288, 'forwarded:1', '\xd6c7c091df8fb206faec10');
INSERT INTO gateway_audit.records VALUES (-192147803046645, 'forwarded:1', '\xd6c7c091df8fb206faec10');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xd6c7c091df8fb206faec10');
INSERT INTO gateway_audit.records VALUES (-143840586430581, 'forwarded:1', '\xd6c7c091df8fb206faec10');
INSERT INTO gateway_audit.records VALUES (-130203928308203, 'forwarded:1', '\xd6c7c091df8fb206faec10');
INSERT INTO gateway_audit.records VALUES (-103298587950419, 'forwarded:1', '\xd6c7c091df8fb206faec10');
INSERT INTO gateway_audit.records VALUES (-91686475477140, 'forwarded:1', '\xd6c7c091df8fb206faec10');
INSERT INTO gateway_audit.records VALUES (-60301395876958, 'forwarded:1', '\xd6c7c091df8fb206faec10');
INSERT INTO gateway_audit.records VALUES (-2965510609010, 'forwarded:1', '\xd6c7c091df8fb206faec10');
INSERT INTO gateway_audit.records VALUES (1799071490306287, 'forwarded:1', '\x28b52ffd65017a0da51200a22c6d1d4013e87451d5733112423c03df912976bbee6eb29becfd1a7fb3bd274408ab218789f290b87f7bff1e37655793c529f1627b2db3d995f7084f769bb2bf767a7a45f769f94fdddf17bb6a9d3154f9864a97e28c885931c64c7a36675019e5526c9016ba5ad9b5a682d2917bc66baaa8dd3a4f42cff2d35209bad629c72bb12c09e2a489d8c3e01c1bfb13cfbcb0f5f9925d8a56cadcb4506254efdd99bee0368207040c030ad7fd968a58d0492ceac55c9765e2c5e7b50c625397a4f53b6a481ebeb5b21dea99627964fbaf626baa936ba5ad17da9f4fcc5a237edd7a92df54d359b75bca136ba5944efd79f309b9e7b1ea7d925cb3186c93a91c53a994b8d659c732fcc5ddfb6524cf1e0c0f8447c1e6fde9764a8f92d368cd51edde9731d53abe5dee48936bbd47de420345381612f433718d1bf558936e3e5d28a1a94f542b7144f59c4e3a89016c04b49a5e49641c6288218dbb8a381e2794ba9846eb5a9afe950e6925ba5ffec7d041ecb070342868545c584038a00a0a8c0907088b3ffb24f938bfcb59bdd84f2bd76ce99a66d774ea667b7888ad809a801e835a9d552726f951a717932a914b6d7aadc763ead26ed3333e20006320da7956a239aabb892b970f8aa7f350427b621249808a32843ffc95f43a562678e4948adc905429a5953bbc310275587c202962140c12cce1d688d461c5273a488403f99020853a2cbe94347fff1c718088e2d43cf895eaeefa3882054b0581e2d3bc002ae9c06e1d1fce30440e27a238356fafcee37170b95cb97977edc7ce8bb0f9ca44000e2b8be3b98e0a51e59e84cd836a1c64d40d2bd3dc0d43');
INSERT INTO gateway_audit.records VALUES (-250386299785898, 'forwarded:1', '\xdec3d791df8fb206d88a13');
INSERT INTO gateway_audit.records VALUES (-238093816693980, 'forwarded:1', '\xdec3d791df8fb206d88a13');
INSERT INTO gateway_audit.records VALUES (-226773792097780, 'forwarded:1', '\xdec3d791df8fb206d88a13');
INSERT INTO gateway_audit.records VALUES (-207142586161373, 'forwarded:1', '\xdec3d791df8fb206d88a13');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xdec3d791df8fb206d88a13');
INSERT INTO gateway_audit.records VALUES (-170602234591049, 'forwarded:1', '\xdec3d791df8fb206d88a13');
INSERT INTO gateway_audit.records VALUES (-113057535999511, 'forwarded:1', '\xdec3d791df8fb206d88a13');
INSERT INTO gateway_audit.records VALUES (-73230077517504, 'forwarded:1', '\xdec3d791df8fb206d88a13');
INSERT INTO gateway_audit.records VALUES (-55000999524178, 'forwarded:1', '\xdec3d791df8fb206d88a13');
INSERT INTO gateway_audit.records VALUES (-23104333137555, 'forwarded:1', '\xdec3d791df8fb206d88a13');
INSERT INTO gateway_audit.records VALUES (-18734108955525, 'forwarded:1', '\xdec3d791df8fb206d88a13');
INSERT INTO gateway_audit.records VALUES (-10074297189648, 'forwarded:1', '\xdec3d791df8fb206d88a13');
INSERT INTO gateway_audit.records VALUES (1799071490363662, 'ownership:1', '\x28b52ffd6501210cd51100d266611f604d6800b4351a5c440d8ad0de7fff15df8a079429777a8a6c7801ff56ca23cbca507d39639871242c0416094a103a27e261d158402c443ca047817124349aaeb1aa2299c8244c85cb524d21675ed8a9eb8a20944c3e9551ee78b5c64d0b1e8f8c5e94d7f87c1236c502c4810142035e31b3bb693a4973c14ca8301d52aae9754e92941ed9e68f8d0cbd4eed4e2b76368710b496272157f3459a374fbd1c17e2f33ad9a85a8d1ecd2a37ef3222890d49f238415dba66ea97bcb0b42963b0281b53baf3788dbf94e3f152cfa7efe4fd8c966d403c1c0ee861ca7b4704d7f4243c84532587a6ecf02bdd4d2d92ee1ca354641ceeaf5f2bbbbb484a9d1cb2b99716f51a20307449ed2ec794b7c86c3a561bec4ad72f3ea7756eba606200158bbdfd8a41e218c630c6223733f2b4f4e5a5f56fad7bade4dd3e20417008c86a703c4ea244e5888b4731511a782085876302f1a965e12da92b49684ad15f969d14de188b7539e43e5e324c1bb7c68fe05667b5e9dcf7207448a642c35ccaf73ae5bcae1344b5374c20100308212066d168ea911193a8315c13cf9b474be0d330a052ce9a870ca432de885d044225865090602e72c1d086e16e48819973f340522383889e19e9bad26a9800d2e99939350fa481bc10360c156a3634c319f37279607005ca70f340d22383449d8ba9b83e34df59b8723960006bc348a00cc3df243a0f89832b82d3430c3604363c8610f258b540ce5e1d23dec2a82773274013e8ca071c5c10c3389f32713d0a894a8e485833a6da0f32ea981533ad9f4e');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'ownership:1', '\x9cc4de91df8fb206c4e205');
INSERT INTO gateway_audit.records VALUES (-272965017807630, 'ownership:1', '\x9cc4de91df8fb206c4e205');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'ownership:1', '\x9cc4de91df8fb206c4e205');
INSERT INTO gateway_audit.records VALUES (-214454407172756, 'ownership:1', '\x9cc4de91df8fb206c4e205');
INSERT INTO gateway_audit.records VALUES (-207204587932832, 'ownership:1', '\x9cc4de91df8fb206c4e205');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'ownership:1', '\x9cc4de91df8fb206c4e205');
INSERT INTO gateway_audit.records VALUES (-193698388627095, 'ownership:1', '\x9cc4de91df8fb206c4e205');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\x9cc4de91df8fb206c4e205');
INSERT INTO gateway_audit.records VALUES (-151331379349158, 'ownership:1', '\x9cc4de91df8fb206c4e205');
INSERT INTO gateway_audit.records VALUES (-122615566568346, 'ownership:1', '\x9cc4de91df8fb206c4e205');
INSERT INTO gateway_audit.records VALUES (-115778147247072, 'ownership:1', '\x9cc4de91df8fb206c4e205');
INSERT INTO gateway_audit.records VALUES (-99742017879443, 'ownership:1', '\x9cc4de91df8fb206c4e205');
INSERT INTO gateway_audit.records VALUES (-24015712059355, 'ownership:1', '\x9cc4de91df8fb206c4e205');
INSERT INTO gateway_audit.records VALUES (-15465426296471, 'ownership:1', '\x9cc4de91df8fb206c4e205');
INSERT INTO gateway_audit.records VALUES (1799071490371702, 'unchanged:1', '\x28b52ffd450001f002cd0a00225439214089b601382e6fdf464065c196db4378e830cca6b4b9e973a58d78d34251bce64c8547fb955d290faa31c594663bda6c6d114c0520d291d74fc38f038074c3f19484c5a31820683ceea61952a98bed621a3e263954fd636a7b989e2cad6ceaab2a7d31ba38569798f7c8678cadddf1c82d327fd132aff0489c76b817090466248940b2cf2364182486e4b914955e2b16ee26d10e777a2ea4a492ca26843c8c2c4b6fb54b8ba5a676bda60b1ac7015fb92f37b6bae01762d86c392eda1a9b72eac9adaa4aedaa4a2ac3d3707478224adcafb7a9cce86eb1976bb85c1f9765214ca6cb8c6a270001a42ac460f3021b7631049094050c902ebc1a2ee6d548eebc29cf021734e1251f12af0428165c4a2c64c283f4c4d7cc09cd13be5d6922ebef66489801869753e0b54286b8bfd4f9261d649f188cbc0676bce80366084889dfd935a0b70390d6450b4f977b0dee3ca8b6071975cb0aa237d46a');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\xecc1df91df8fb2068ae703');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'unchanged:1', '\xecc1df91df8fb2068ae703');
INSERT INTO gateway_audit.records VALUES (-180139363968912, 'unchanged:1', '\xecc1df91df8fb2068ae703');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xecc1df91df8fb2068ae703');
INSERT INTO gateway_audit.records VALUES (-119590838708731, 'unchanged:1', '\xecc1df91df8fb2068ae703');
INSERT INTO gateway_audit.records VALUES (-80614415819912, 'unchanged:1', '\xecc1df91df8fb2068ae703');
INSERT INTO gateway_audit.records VALUES (-41249241448525, 'unchanged:1', '\xecc1df91df8fb2068ae703');
INSERT INTO gateway_audit.records VALUES (1799071490429869, 'ownership:1', '\x28b52ffd65019112f5180052b37c1f500dd800000a000070040580888828b2ae5c2f227b5b84344fe1f77fd77401ac7714eed4e79f27cd8998a885f720f72614201f95155dca5ccf53d9b6f2c650293745eaf63c9470cfbdc72d29b9ca7a79a3526aa2643dca4e9e4db1ba1d613424067da1548e8f2dcf257824f8444c7871494f6582da81a1b120a1c8f3fa12af4aea9b2f7405ada469fb3937a5905a1e73be7a21f391da64f57e5f95b0a4a7e4c4bf5fc127de93c94c82662dc55690693bda37d37a3359d22d9f4f0ef2ede32669be6144ceae72c7cc998d24754bab6d7b9ee409711f87d9c8387fb3fb01aab7d1a685482952ce8a3d98d0ec550941ee25985007140ca430d1907a4d450e5f413be4b421f28d4ba79594ce271d2c4816b3f949340f2b55ce58a1b65ee796478c9d37ef3ad9fea1a8e4b7ca5754396142dc5a52d94527ad8251082897f49131e939990715d5a6921ae39b5b5175b6ac72a55b84e881f9df1d771a060b8145520805662d180b07848706c540701a064894dccb99750e8d392567289536b4d04d151d6ba4a5132b808ac5fe8e960081c71d776caaeea148ca4bae5e1ff7bab720ee0352c142809a4283013172598dfa64954b872c3c1c207318d401432302a5467a04d11dedaac716951b4a9cb6909e3a51b2ab8cb97a1c61fc18c7819fe1d992b4302125a48b1a173e76656f89fc6c31efe25f7d20f0e206a86c0031f5c8ca6d951c034b000f0b4f43c02593bff004826fc4daf5858ef802951ac61f48ca915345c942c9789ad2143c4885a67c30e83805e6c3e203498f4cdcd4b20059159eba7241322cd1b5299cdae103747a88f840d2232bb75516481661cc049bf6b01dba537ce01f8c145330314c7c28699d408a25e46983f6a7286d81d891827f30764cc199b3cd0ba0253a5e10368c861a8f31630c0fdcb1650c91db13b243126770b82e5d4350be8eb3314827c21c89866043093aca11cb81cd00d21277a17e04689831535a4538d43280e3022a358c3f9094230b0c51c3631498bf22b021745a31c0964a0d8fbf0bec3c051edc01395dc0c10a888dff08364e4d2eb0efd5e1725e67c83f0d4c9fae888103da1b505c0185443d4724841953ed071975d00a70e3669c');
INSERT INTO gateway_audit.records VALUES (-260511140786732, 'ownership:1', '\xdacee691df8fb20682cb06');
INSERT INTO gateway_audit.records VALUES (-246404152421318, 'ownership:1', '\xdacee691df8fb20682cb06');
INSERT INTO gateway_audit.records VALUES (-239515030442624, 'ownership:1', '\xdacee691df8fb20682cb06');
INSERT INTO gateway_audit.records VALUES (-237998565331328, 'ownership:1', '\xdacee691df8fb20682cb06');
INSERT INTO gateway_audit.records VALUES (-219541564674774, 'ownership:1', '\xdacee691df8fb20682cb06');
INSERT INTO gateway_audit.records VALUES (-211184562318628, 'ownership:1', '\xdacee691df8fb20682cb06');
INSERT INTO gateway_audit.records VALUES (-201359566913114, 'ownership:1', '\xdacee691df8fb20682cb06');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'ownership:1', '\xdacee691df8fb20682cb06');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xdacee691df8fb20682cb06');
INSERT INTO gateway_audit.records VALUES (-164403032295811, 'ownership:1', '\xdacee691df8fb20682cb06');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'ownership:1', '\xdacee691df8fb20682cb06');
INSERT INTO gateway_audit.records VALUES (-129641148533328, 'ownership:1', '\xdacee691df8fb20682cb06');
INSERT INTO gateway_audit.records VALUES (-118895839227472, 'ownership:1', '\xdacee691df8fb20682cb06');
INSERT INTO gateway_audit.records VALUES (-110196721999390, 'ownership:1', '\xdacee691df8fb20682cb06');
INSERT INTO gateway_audit.records VALUES (-106234882397215, 'ownership:1', '\xdacee691df8fb20682cb06');
INSERT INTO gateway_audit.records VALUES (-20377185127764, 'ownership:1', '\xdacee691df8fb20682cb06');
INSERT INTO gateway_audit.records VALUES (-1915629718972, 'ownership:1', '\xdacee691df8fb20682cb06');
INSERT INTO gateway_audit.records VALUES (1799071490431685, 'forwarded:1', '\x28b52ffd6501320a751200e2a05920504ddb8b30d35eb81d1f67eea42623e250106d969b4b929be40d547a62967d6a2c31c6da5b2d6db7ed7bb165a963fb366475c6f7d2a1a2fcb533dbcd83a1340ba861d07b86c6a0c7c121814e90839ec53710184ac392014127adceccbacb62a5ad53923585da92e1929cd1ad57e85e2deaa96ca6c919929e9613072826de42a2158e0101274ed566f4160d6891691a4a274fa3696058b4eee62eccb152de7a7ff8ba3454668c8b6a0a7519bb5f545921e9aa37f9400ff30e42aff01cc9c1344efbc73cc23bed93f226fbf24ecbc9cab7f7acffbd8571b319fa5a8c4ee5e27b576dca024c1c8aa8021b9e47019b818426c0949b9315191e5829a2cab8936f3a6ba77ba72687f32c7c69e244914412e9a48a4f680d07094db4d3a7ad79572965de0811cf90481426c2693ca3d140a4e54daf1ccba5e8947354658c6c79c2f51e33f7dc5a765eeb8ba44a3813d6024ed4c45e5c6e524efdde51d977d83819fb1b232bcf2955155820a0420099c2030b14eb4d41610280a74c6c8e88d043158a7f581801116873a84867954ae25c7c03ebb3792471409446f9c646288204c250c4c039dc2e39b61b42028af3e6c1732049e1c4cf0c802cfa260444d8b1f02f8826f1491f401ccec24df746c808481d5db5898b8a76a4e0c4a93d45564d8d13453300b21e1dde36a06296b3878d715cd39e3d20c0cc21873a5c7c76ea469106cff3c06234484e6400c4e01e7a8202016e88531a8f607e2c8c00885edd13318a177cb29a5452203d26446f638092d8163330bfaefe10f69d4fc6927d0bb92a2a4415f724d43ca8a6838c3a61051749cc35');
INSERT INTO gateway_audit.records VALUES (-264497309331263, 'forwarded:1', '\x8aebe691df8fb206a4c004');
INSERT INTO gateway_audit.records VALUES (-254256927172777, 'forwarded:1', '\x8aebe691df8fb206a4c004');
INSERT INTO gateway_audit.records VALUES (-211255171567013, 'forwarded:1', '\x8aebe691df8fb206a4c004');
INSERT INTO gateway_audit.records VALUES (-208672564467578, 'forwarded:1', '\x8aebe691df8fb206a4c004');
INSERT INTO gateway_audit.records VALUES (-201359566913114, 'forwarded:1', '\x8aebe691df8fb206a4c004');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\x8aebe691df8fb206a4c004');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x8aebe691df8fb206a4c004');
INSERT INTO gateway_audit.records VALUES (-106234882397215, 'forwarded:1', '\x8aebe691df8fb206a4c004');
INSERT INTO gateway_audit.records VALUES (-86687497631357, 'forwarded:1', '\x8aebe691df8fb206a4c004');
INSERT INTO gateway_audit.records VALUES (-70199752130300, 'forwarded:1', '\x8aebe691df8fb206a4c004');
INSERT INTO gateway_audit.records VALUES (-90967652275776, 'forwarded:1', '\xbaa0bc97df8fb206f4b906');
INSERT INTO gateway_audit.records VALUES (-87759457459083, 'forwarded:1', '\xbaa0bc97df8fb206f4b906');
INSERT INTO gateway_audit.records VALUES (1799071490423287, 'unchanged:1', '\x28b52ffd6501990965130052a76a22308ddb138af861d36e1c4b27110621d92a33e4c89f84248536f2a6013461a0c11202c97bc97d0fe14020ac21719a06bbb75c4a5697abb8293554ae17dd73848c4bf9cb6937fbb79521de574be13bc610ed5b64eb1ddb3de6bd9938a15d79274ae65cf599a36d74f916a64a8b09f5c3c5a97adf5bb988f8c7622927f52aad96d6737d850a2986febac8cc0d59aff7547bcfc542f30f47a2808f87e19a88e7a06093b5795bbbd3d5fe2dc76f6ea8eb8b2c5723c3cf0ce39b3415af99384c43e2349bbbf01c9389c2e21ff690856248228ec34716cfc3391082010401836f9cc693762745ac1c3fdbd5e7c8f617aedf45c6cbe02ee4ec2e3df5c2bc64662ba51447a2b0d2e04418e59b2279260d0a43d1380ffb882240d1780e087b681c99ab9ac857ea4b7e4eb3db627265980cb3e89863f8ff4c6bcc0126146a73151b1e74c925178596f64a1e07d27070303c916f209c6ce5975a4e3d46dd27971c4da8a64f99da9498d5976a44fc4382e19a8827f28f880381d226f4dc3c5bb1715ba8ea8bde0b61bfb7de5e4b2857397749666c325611365113153bd7bed9137a848d9623f32e3e9610b2574fc5a0472090420800d2f5612a46262b3b4dd0b12c04890e50f9809368009ae88bae47f8f83025fcdf185dce00029b202e769ce20f4a086b9d0047a7d9c6d1a601102319b60d81512c536004674dc70725ac31780cb26f1e8007e47041aad0f1016ed2708a8992a7c74bc20c59613c58e1322de50b7f405246b6013abc5f7c4ee21cdda9f86e09fb9e2a7c7cea74fe9c8387c38d370c20bf57773acdf804e6c6586e8e68fc3a4a8700d77e7dac19568dad8808b91215a2c2bd08f106d538c8a88356d481bd96');
INSERT INTO gateway_audit.records VALUES (-254744944630574, 'unchanged:1', '\xeee7e591df8fb206f09102');
INSERT INTO gateway_audit.records VALUES (-203930437547020, 'unchanged:1', '\xeee7e591df8fb206f09102');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'unchanged:1', '\xeee7e591df8fb206f09102');
INSERT INTO gateway_audit.records VALUES (-187069998829558, 'unchanged:1', '\xeee7e591df8fb206f09102');
INSERT INTO gateway_audit.records VALUES (-174403248637020, 'unchanged:1', '\xeee7e591df8fb206f09102');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xeee7e591df8fb206f09102');
INSERT INTO gateway_audit.records VALUES (-142767048586642, 'unchanged:1', '\xeee7e591df8fb206f09102');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'unchanged:1', '\xeee7e591df8fb206f09102');
INSERT INTO gateway_audit.records VALUES (-106234882397215, 'unchanged:1', '\xeee7e591df8fb206f09102');
INSERT INTO gateway_audit.records VALUES (-95062200377470, 'unchanged:1', '\xeee7e591df8fb206f09102');
INSERT INTO gateway_audit.records VALUES (-92607703586577, 'unchanged:1', '\xeee7e591df8fb206f09102');
INSERT INTO gateway_audit.records VALUES (-51929963054335, 'unchanged:1', '\xeee7e591df8fb206f09102');
INSERT INTO gateway_audit.records VALUES (1799071491444811, 'forwarded:1', '\x28b52ffd450001e702650c00f2974621406bf33b0fb1dad808ec66b95627cd1e49f438eb5db57464cba026a18fc370727300119c383db28913a287ca657940549fa948d6c7a4e8119d0baa0da37190642a1218680ad4428d672aa27241df414f831ee284097241df51cc5915f1a7f3f08ed5fec49f8ee3816070a01863dedc3db5bb08bf391719b375e8bfbee0be123e5c957c6cf0354004d2a913eba895d949b07801674e8eb915e461289ab3f7321a12b6926a6ee4a9e5caf979377eaf35aa0df92024998a2848633e2f63432ae4f352b53fd6ca954e9c3835d5018988d840b4c4a370d0944aa783d150c940a7835abe944ca063d60b13f8b6dbf93af6d4b218ddc1087b25abb95e9e38519c15ef04e76ddef6127fcd2dd7f1d73ae570dbf2bef2bdb76ff52fcbb526003d10e6141204326088e2cb17f72ac35a10b0b901008233de643edde40278907a02e65d10ddac10836b10031b208782bdc1db7b826004a85e8e7f5ebdf912d92314e318147be8248c7a4f48c0a9173a61bca8c1020e7f139c818964b2815c372a445dee49b8f3a0da1e64d42d2b0193f794');
INSERT INTO gateway_audit.records VALUES (-264675089844216, 'forwarded:1', '\x96c1e292df8fb206fa08');
INSERT INTO gateway_audit.records VALUES (-201359566913114, 'forwarded:1', '\x96c1e292df8fb206fa08');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\x96c1e292df8fb206fa08');
INSERT INTO gateway_audit.records VALUES (-195932895335895, 'forwarded:1', '\x96c1e292df8fb206fa08');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x96c1e292df8fb206fa08');
INSERT INTO gateway_audit.records VALUES (1799071491441559, 'ownership:1', '\x28b52ffd45000103015d0600d2cb221d80876900ccd6da7cf37659429b3e968b285b926c7111524a40494415080009017bfb95e1e08c19338b9866fb1af378ebdf5af77ee07863777b22150e445681b21cda8c77787978d1716f61b0280743614108160501f3898822b673851475ddf18b4f639d94ce28a1f34e7cde9c16b7e22770abb3da36d2559b9123934aced1b5862f6b4d65a83e490c0d150003e4e0fdcbd1fe8ed35f1cec6b00e097851198af57af972742c9517aeb00eaa5abe2e5a0769900669bc8666bdda8f074b9d7e0ce836a7b9051b7ac490ef6a4');
INSERT INTO gateway_audit.records VALUES (-211954198639061, 'ownership:1', '\xae8ee292df8fb20600');
INSERT INTO gateway_audit.records VALUES (-201359566913114, 'ownership:1', '\xae8ee292df8fb20600');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'ownership:1', '\xae8ee292df8fb20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xae8ee292df8fb20600');
INSERT INTO gateway_audit.records VALUES (1799071493778923, 'forwarded:1', '\x28b52ffd450001f900050800a2cf301f6067f3006b066a212956eb311645a914a23c0022b6244952dc835211dcb044000707b66e0a31052a75ea0497722ac1b7cea40b2291f0e47e3dc7a1cc17aee20fe1a4bab8c179d1209c26e5fb95ad1bd0c3e5b74cb074992f9917d519febf6ca84b43154521d92eccf4809ce3d4b74e9b64519d49fe2f6b67a73f22a1180810682841f3068b35b6a893b19f42d2490329151b8acf58e8cdd9a29c323ab62054ca25e68ed64753486ba41ac16774b3079f6c0751432522daaba1683c474c71970597011300f97bf0f9e5ccddb7bf9dc99cce529b922c3eadfc95da679994c15c046c1a104d184699e026992420d78d0a51977b12ee3ca8b6071975cb0aca976a5e');
INSERT INTO gateway_audit.records VALUES (-211256366718243, 'forwarded:1', '\xd6b7ff94df8fb20600');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xd6b7ff94df8fb20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xd6b7ff94df8fb20600');
INSERT INTO gateway_audit.records VALUES (1799071494290125, 'forwarded:1', '\x28b52ffd6501ee0b950e006264581d500d90015085284c81003c211f89294175e64f76a7373774b33c57790500136772b3b52569a68b5cff1ac1c32c8ea9a2297c329b4c8a776aa3901697c5f61cca4bb291bb88363eb7b993f175acf59a2949c758d339e594cd86d0f871f4ee7291d4b43c929a5bf5634e55a3d47f54b945a1c36eeabd539d0d953de798bbf508e2e68b1cf7d996daf96370ed79de948316b7858c314e0bc327e583681687c7c4b8cdb0c8715bb325bfd8b274d6a28e82c5d04d99b6f06406915e788a4fb90972193997b6a6725b913be5d4c844036fa918672a654ea5aa10af3985abb292f42f5349ffba2bb331f7e063fa182fbc85d63093c9c5296d7110f6da1e47034cd897f0fd14010e0a06fbba9142c42e13be9f29021c1e0e5aedae3052a4c89e3998b290c000412030d070101a16240e8f77d2e05223238d26333eb1f6911a73368c619cc6b97a62a978296e052fb2a22dad57ce606b413a17938175ba394d6537d454032d20204308007b3fcd3de599796673a7c1a338896f367f9a7bea90f8cce64e73471d22bed033f7c9eda9c3c5077a2e29e93bca13f366f3a7b9a70e159fd0f60a35230ed95947c206caf19e4808aebc603457b66dd66e6cb41946d9b849760272352a448d7b12360faa75905157adb10b1683');
INSERT INTO gateway_audit.records VALUES (-246734495454313, 'forwarded:1', '\x9aebbd95df8fb206868730');
INSERT INTO gateway_audit.records VALUES (-216920246926067, 'forwarded:1', '\x9aebbd95df8fb206868730');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\x9aebbd95df8fb206868730');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x9aebbd95df8fb206868730');
INSERT INTO gateway_audit.records VALUES (-134041588694097, 'forwarded:1', '\x9aebbd95df8fb206868730');
INSERT INTO gateway_audit.records VALUES (-108744663865833, 'forwarded:1', '\x9aebbd95df8fb206868730');
INSERT INTO gateway_audit.records VALUES (-74098973535969, 'forwarded:1', '\x9aebbd95df8fb206868730');
INSERT INTO gateway_audit.records VALUES (-51074494597669, 'forwarded:1', '\x9aebbd95df8fb206868730');
INSERT INTO gateway_audit.records VALUES (-13200878647845, 'forwarded:1', '\x9aebbd95df8fb206868730');
INSERT INTO gateway_audit.records VALUES (-5076264932152, 'forwarded:1', '\x9aebbd95df8fb206868730');
INSERT INTO gateway_audit.records VALUES (1799071495300420, 'unchanged:1', '\x28b52ffd6501ca04fd0a006253351f6069d8002f0db43faca6f0633c2de52758ee372d24242984d735487c9fcf19e85cfadf7334d2a1ab06f96d8a9a33d2122ecde7a95a75cd568fd1f9adc492cf88bfc57083a140102c0e058ca4251414861382e49b62d6475032b2aaca448ca2a6da69b7385bef6bf9d6396b901d602180f58a779080e5e585cde2163cabe744f956e477f340a22c47643dd86171e42514c95a202452432c965a92348344a1b058affce2bae269a63a5e476f31640e59f9a69bc79ccfc13665d7a037280ae80f7f9c94fd9cda86fbde499d69aac78cfd12238d1a59322070420800d81d4dd9349d13f29aa16b1944e804e23bac23801427201a40a609344806d81c093f510076201f5c40977a621e2e97346e5d21272eb874ca8a131836eee61eb00b81321168d80b70a9365cb02b7de7cd3b38784ebb19cc0d9b338700f232b5009957b999d720d401b76eb545d7d3b8bd5a26b91215a2e29e84cc836a0e32eaa815a7cf7a5d');
INSERT INTO gateway_audit.records VALUES (-274330408597731, 'unchanged:1', '\x8895b996df8fb2068c71');
INSERT INTO gateway_audit.records VALUES (-211184562318628, 'unchanged:1', '\x8895b996df8fb2068c71');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\x8895b996df8fb2068c71');
INSERT INTO gateway_audit.records VALUES (-137472050672516, 'unchanged:1', '\x8895b996df8fb2068c71');
INSERT INTO gateway_audit.records VALUES (-135065321956647, 'unchanged:1', '\x8895b996df8fb2068c71');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'unchanged:1', '\x8895b996df8fb2068c71');
INSERT INTO gateway_audit.records VALUES (1799071495319381, 'forwarded:1', '\x28b52ffd6501e8160521002a44d40a225069d20e004a59b4edfc8f89ec7124d45d38170d61fcd2e54ab27ba619b699997d6aa2009c00ab00a68fd35358f1caf319f5bfb295da27d4d69ad610cbb15fc9205d659b4f1e98bd7aba7bbaca2344afbaa8ed35dd72d19af1b586d88ddd0d608181070630459224584240013f2897666fd10c1ce0c583150f0fc6224174c1dc031e77dc6112037c0157302418fc13c4023d823fc8a7e598b2dad44a64fcbb76daca72ef64b93e9825fb741ecc87bdc322813dc333a3fa78299f2283b68a427609d71a3959516a315d03ebc6d96e48a535dc5df6a97c1df59e632e9daa976814d257f62c6ce9a063a8be7650a9b16abc479cc9a6f938665e40f8d2c5d27be8e87efea52fd5b03cb2736aedd3a25defc13f47b396bc424224870d9be37891574012c6e4691f94543dfb9e7436e4d386ccaeadc564a9a988f68c04ae109057202c10905f58f0649ca3fe1347721b379b0d16947805ff2c648619d941b7b69652db57895c252c01cbcad8bdbc87572b5f72dc62ffe798225c2b9f8c1da32b75a5a266fffe54677f522fae569131ac2b7ba1fde448621cfc23cb38180cbea0300e0cb6ea71186081bc4212be8cd6781fa3c9b6e0b13f692d69bf3523de44a6d518453e777a9dfde5698b7decacb3969b6eabeba6a483c6a15e2171e0118385233048f00a060b44426270509f283e25374812038c83c19058f8230a10482221697086063cf50afe0bc76c39543c6e947a442d010016180b45834222b1601c0c454302298090200c20168c032321f193864416ceececc673d2c19528f5eebaf15ab7e3b876a9d1f2952acb51593cc76529578a318a788c90525ec7fcbded35d74ea936d3f948931eeccd23332121fe8ba20c52bef2a6d556a95b1bb486cbca0a66c2c333b985951fe15a7bdae45a226c53a9d6929a6525399de94f208aa3ac890949832792eaa4c7986ed156159949652da993b692de07808b20c042080090e801802b52cf38c0a949e8662c40b631c77cae6358182c34d6e522588602533b68027f3517d290089586e6ca5166e3cfe6490324bd1dd38f2464039562d46b00feb822f94c80b8e76cc6f8e59f8109248382342c676e09c3a3c7d0c9c827a3a0e6679ab8f76c58fc21e9f08f660c06854456407a8ec94c63f4322de220ece041aea1f6a8c87ea4266b755317fd82c515214c8b9738d3bcec0a096d97a1af08906fe69c6f3ac617c550f146b44c608a9bc04b7ce30fcf0125d531773290a2bb2e11d2a4913f812371aa79413b218164008341403401a039184baa63ee6482ec141043201055a68f6468fc61310f2a411d33a61bb28d89b772c2b2d171ab18c401ddb8ad4408a50cc75fcf0b25d5b0b1d426fcc173844436778c3a547cca74e39dc19b35b06d0619d30c2c3538529c504d80453945bcb3e2ca26279ce8b0bd09f6ba389c7b568f4d0a638c499846706a475eff0c51e79e84cc836a1d64d4652b19717026');
INSERT INTO gateway_audit.records VALUES (-281312528867513, 'forwarded:1', '\xaabdbb96df8fb2069cef01');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'forwarded:1', '\xaabdbb96df8fb2069cef01');
INSERT INTO gateway_audit.records VALUES (-253054610375081, 'forwarded:1', '\xaabdbb96df8fb2069cef01');
INSERT INTO gateway_audit.records VALUES (-252718951689984, 'forwarded:1', '\xaabdbb96df8fb2069cef01');
INSERT INTO gateway_audit.records VALUES (-229817948016751, 'forwarded:1', '\xaabdbb96df8fb2069cef01');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'forwarded:1', '\xaabdbb96df8fb2069cef01');
INSERT INTO gateway_audit.records VALUES (-223098639887405, 'forwarded:1', '\xaabdbb96df8fb2069cef01');
INSERT INTO gateway_audit.records VALUES (-216255571742921, 'forwarded:1', '\xaabdbb96df8fb2069cef01');
INSERT INTO gateway_audit.records VALUES (-181200912314017, 'forwarded:1', '\xaabdbb96df8fb2069cef01');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xaabdbb96df8fb2069cef01');
INSERT INTO gateway_audit.records VALUES (-131950629965564, 'forwarded:1', '\xaabdbb96df8fb2069cef01');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'forwarded:1', '\xaabdbb96df8fb2069cef01');
INSERT INTO gateway_audit.records VALUES (-125012926505420, 'forwarded:1', '\xaabdbb96df8fb2069cef01');
INSERT INTO gateway_audit.records VALUES (-99881763118769, 'forwarded:1', '\xaabdbb96df8fb2069cef01');
INSERT INTO gateway_audit.records VALUES (-47143955548484, 'forwarded:1', '\xaabdbb96df8fb2069cef01');
INSERT INTO gateway_audit.records VALUES (-23850930767672, 'forwarded:1', '\xaabdbb96df8fb2069cef01');
INSERT INTO gateway_audit.records VALUES (-14871419381978, 'forwarded:1', '\xaabdbb96df8fb2069cef01');
INSERT INTO gateway_audit.records VALUES (-14489942046655, 'forwarded:1', '\xaabdbb96df8fb2069cef01');
INSERT INTO gateway_audit.records VALUES (-13555730253882, 'forwarded:1', '\xaabdbb96df8fb2069cef01');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\xaabdbb96df8fb2069cef01');
INSERT INTO gateway_audit.records VALUES (1799071496374301, 'forwarded:1', '\x28b52ffd6501f106b51000a2205b205009ec204eb98df401d08757c8c22e8bf1b9eaa1b6c4ec4c74a1e8c50ca20303000d8ff0cc23c59f9059a6fcc3944e928ac6479acdcb83fcc980a4a2dd019cce4c4563ae961d4932879f0cc861ca675152b1eb31e75dee5e33b5bcbaa9ed66810789003758b7b116a238a3290b178bea14e4a9b1ce55896d156110722fa5b5ab7dce8a97799d8f24e712ff499e57900d54a2c1b05973ceae493fa2fb9e6b37b234c2b61a3f63afddbb7ba9c6900677b5f7afb0266f11f55daecf6e5559ec35046848ac3840137322d419288045729e443a52030f12a968e7d4eef291247370bececa2470638a779997428f9828be949f384f027d02442006c8a0b920816796899a05c5c649c87fd0741a149788d02308d2911a47c27f52912682f3cc320fbeec356e3f58ad5ae59ae7e32416fe7983c75168d1218b6d7bf7967a5c509f435cd959d4c69df0f2fae2368cc74b3176f81ece04becaab6ef7ed4bd6321e747dc4416d8eaecaebd5b6eb15c33f3d20700208460248ea01560acf8a0df4c5059424078d18c01d935744c139800c31a8465a508a32404ff90c272d06e7a961f2b7d37c23fb1f80435cd990320c7f30f7d4b6f754f8a70736685e7388e4ca33e27bc45d20cef946a981738580f4397bc1bc274e3346cca574e077708ce71961209e854a580072ac1fc2f6eb44bf7ec99bcd9081c950882d6719f864ca5a992db77d8651c91841ae4785a8734fc2e741b50f32ea9615ca061880');
INSERT INTO gateway_audit.records VALUES (-213975550590510, 'forwarded:1', '\xbaa0bc97df8fb206f4b906');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xbaa0bc97df8fb206f4b906');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\xbaa0bc97df8fb206f4b906');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\xbaa0bc97df8fb206f4b906');
INSERT INTO gateway_audit.records VALUES (1799071496983748, 'forwarded:1', '\x28b52ffd6501ab04b50b00c2943c1f70a77520064650636d11467ee80a51fb73591a60c4745744f8cdafffe5260bde8dd6719a03c20b2d355f011af1994f2c0663be02e4a51a73f3c620b37ee998a9cb7fead295b6d65661bfdde4f51b30f338f1e73b28b37964360b3c45ebe34cc43748f3132139856b8c38b1e33407c4f0e6324fa1dc4f8404990da3c8531ca5e045c49f224d253e03bb3bf57277000967d11a5a30674197808157b45e5749ad1e0e5af3b4edd8b23a16259490f31acc271ac4639e80591232b67dbc98ab550af9134dce29654e5ae363cdf6d77aebc4cb1bb175a874a815504937a9f342d9d8653bc8eaf13d7d502a755fae9113a712b6012e204002104000f0f8a38fa0cfbac0133589cd5b7a26fc6cd4a71e67751b01456a087f8b7f42e2e596425fcddc84ad9b57b4b9fced80316150ca0ab8d3009d1e070f19fa988f37307383b84f06160c3e1527d408108a1b4f3301c748a9f3a4618566c120baea86e4b2ceac0903305d4b7604b98a0a51e19e84e741b5071975c70a0c6ff1a3');
INSERT INTO gateway_audit.records VALUES (-181471212195575, 'forwarded:1', '\x88d38698df8fb2069a984a');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x88d38698df8fb2069a984a');
INSERT INTO gateway_audit.records VALUES (-155996070522202, 'forwarded:1', '\x88d38698df8fb2069a984a');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\x88d38698df8fb2069a984a');
INSERT INTO gateway_audit.records VALUES (1799071497586653, 'forwarded:1', '\x28b52ffd450001bb02350b00a2953e1f6009eb105d04812ada1ffd186671d1912e1adbc92ea525d1a3250983061601000deeba54ef9e56f79c53fbde4e7fa865b7c4a9f8573a55776def4bf57aefce1e88a4b49ece8fa77a73ba3e289f6f374c10a0e11394c8ccfbd81288b8fc11970431054accc4835f8ee523833385771bea286696c461d062124da19491985912c7470677c4454140531804427b076f0aa3861e122146824c02065a61161fd64c289c5566968870a5cb4c8d631c63adc646801cde2bbf90181c622340942f509205f85adb26b55839917d97c79d73d7a17c4d21a59f98cf264d9d8c95181fc62ac027f5e45aad9055e8a1afca05bfe5828bb3bb3511d4545d430124002b841bdd22835339035e10e680747c458e99e5f48a116c0539d0b205f7f5e09724e04d33d8258f8007d2039e268c4fd5af6e540ae9aa3b78e61a58b00c18b70e6025606db92bbcdc6098ac6613f251133121136b31496673dda81075b927e1ce836a7b9051b7ac79a12b29');
INSERT INTO gateway_audit.records VALUES (-280632731174283, 'forwarded:1', '\xba9fd098df8fb206ba17');
INSERT INTO gateway_audit.records VALUES (-181471212195575, 'forwarded:1', '\xba9fd098df8fb206ba17');
INSERT INTO gateway_audit.records VALUES (-178719298735481, 'forwarded:1', '\xba9fd098df8fb206ba17');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xba9fd098df8fb206ba17');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\xba9fd098df8fb206ba17');
INSERT INTO gateway_audit.records VALUES (1799071498189768, 'forwarded:1', '\x28b52ffd4500019e02b50900e2d0311f70377500630882868838e4a15b9a11be56130048c2ad2c4974f3eb7fadf90284064b9b12a3a4ad4aa5e410a2570f25fcecf225ebf998727a5a9a0f55a36f4668ac6a26227e41968f8c670e677d90ae66960352e062229a83937f643c242e0b03348731289c827873983d0b908a180b990818708761acbc7930d06d6689065f8bb8edd1a387a18dae902c9e609138e87d8ab372dfa8d395e4b29de25cfc2cdfaefbbadfb556afee3dad1a6be31560cdd564ca3f450a13a590e773f55c6fced79a5271d40d150c250016c44df3ca3046644001c21c90eeabc831b35c5731e2a9203758b690bd1e8892049269069ee41150901a02fe80bdbd985e198814d24577f0c835b05e19306d1dc04ac0d87257774f4130b9a209b3338965260c42261660920ce4ba5121ea724fc29d07d5f620a36e5901ae7ea687');
INSERT INTO gateway_audit.records VALUES (-280632731174283, 'forwarded:1', '\x90ef9999df8fb206f410');
INSERT INTO gateway_audit.records VALUES (-178719298735481, 'forwarded:1', '\x90ef9999df8fb206f410');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x90ef9999df8fb206f410');
INSERT INTO gateway_audit.records VALUES (-87934268229086, 'forwarded:1', '\x90ef9999df8fb206f410');
INSERT INTO gateway_audit.records VALUES (1799071498823595, 'forwarded:1', '\x28b52ffd65017422452200c27faa20400debacb969285fafcac8c8c5de2e56ce0a5142ea645742028837cfb1312607be69ad725af1c987654246b578a96fe8942d820d1ded3a468eb9422c46763042a59a7d55ad634844bcf1b688dc5a8e9e4246ea0b41dcaced2db85c37636c515ec33b14ccc24973f9e64cb99ce64d0c28242c9c6f22ce0c589a97f14c462ece2753e0c44f8ef7cc797866c0f292e33db3442cdde66ed7b17bdabd88ebd1889973141d3342541f69fc8620b05552b69c74e754ce41fcb8c845f3cc892f395339cf48e4e159a4328f5f16799c970f47d23ce6d86dd7baeb548cef31dbb6f8400f79870e56885e77b7d64dad4aedd6a6d6692a277ed3fc2199c57989971c8a0771ce27f31cc8791a16656122e633672edee11fe07b509ec45b2218947663edb556afb456b94e6b995b8d957b29a7ddddb6adf96a8c25776fc95d7bb3e5adf126b75c25e7cd9473e7cd6927a62e31e5b6aeb97bdbd42af5326beddaecd2e2e669a9c6d8795b569cd4eaa4d6f672ead4f6a6556975790b9cb2656db952232da47c380d8b72de69de89bf58c8d99ce64d9ca91cd91c82e621947928960771a49ce77c324fd2102199649ef84df316a779c9399f2c1806c6229bf78c41603044e5e1492c8a2a2fa47c40a2dba79a355e46877a88d49d915270a1f8d862fbedabb5d6ac6e31a2cf20c2908fc89972a4da1831e78a10a82fba3ed8a9c6ac581b16f950305f723056ccaa1e53a8902de81041887288163b238421446a75bfdb03a8d83630e6f20d43f393021a048d795a65064603c1f0f0a69c0601eb9f149061368c82180486b278717983c0d8b405683167822442c323301a2b2f8290d035309aa9385bc5069b34696a6ae74b0ee61d1839e11646e77eef94431ed743ee3523c6df10dc75dff7ed7aa9b5de926b035603de0556b48a1a82a86fa80e7e7e081eeb083665e48b297aa49d7ad7028095208002080000084b066b25897baaf5d30797930dc6411be8984c4e70fa9e396f1e3e0796c6cd9b4d67d3701f103160753638f69d7db1f649834dc8e14226402de1eff4801fbca62275e6c4a7e6791273c9a975d1642e47369e6c0c5346b563863d048545a751b4bb968065e37445ea5030058f399cfa9f9a9c9a6c2db72e741210e254ae1f570e805c00096b6fa9b9a6d4a64ab561e12c346f9954435f415a9b140e3c2d0b1c45387c5906289601d1646552b76d8574d853d16465aa9b9a6a7b2a586032b38151a3347df74c34999955395b41a983d1941c9bc20c4bd44249b53b954c6696ba69a97e964f22f38e58a60247ca50a5fa45704e11d80137303af2b0118c3f4022c3146a8f80c790075db0f2b8e01b384799c07b82036e80046e0eb29e087aee0af80c87a91dd82f2e5a49eddac3c804a6cff950f19d810670136d86336740039873bab135c7b85c58474c9ddce16da16e44d74923a0a78683bf5fbb3fd3e725920812f5e0910fac97064c330770133066eeeabe5310962b9a303b26969906217b01a66520578c0a51cd3d093f0faae141469db102d87af44e');
INSERT INTO gateway_audit.records VALUES (-280632731174283, 'forwarded:1', '\xd69ee799df8fb206a0f803');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xd69ee799df8fb206a0f803');
INSERT INTO gateway_audit.records VALUES (-187888923949300, 'forwarded:1', '\xd69ee799df8fb206a0f803');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xd69ee799df8fb206a0f803');
INSERT INTO gateway_audit.records VALUES (-135229553804391, 'forwarded:1', '\xd69ee799df8fb206a0f803');
INSERT INTO gateway_audit.records VALUES (-131040145684457, 'forwarded:1', '\xd69ee799df8fb206a0f803');
INSERT INTO gateway_audit.records VALUES (-129416568876491, 'forwarded:1', '\xd69ee799df8fb206a0f803');
INSERT INTO gateway_audit.records VALUES (-117742938424013, 'forwarded:1', '\xd69ee799df8fb206a0f803');
INSERT INTO gateway_audit.records VALUES (-87934268229086, 'forwarded:1', '\xd69ee799df8fb206a0f803');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\xd69ee799df8fb206a0f803');
INSERT INTO gateway_audit.records VALUES (1799071529582134, 'forwarded:1', '\x28b52ffd6501e80865140002a97222204fec00fe0de641ba6b0cb28f36db750cf33daaab27bb935dc9a01ba906013080694f04f132e484b9ff21426d3ac97cdb3bc8b4278b0a9d6ce5f6a98d17c3cbdbdcbb61736b6dba5eafd17706354227974af9ba79336511e7123db434dff93fc568b53b7fccf7b5771ddd3266ebe97e13553ad7dae69bcacc641ae9cb96dd1984ebd8836baed9cd330fdfd39730eaf26fddf656e871ad5ca6fea34629ca890f48319ab56461b26c2d2b4a9a20e647cc0a90a29fd113db65bb089f638c76e3a7ff985686c157e8d27b49d76fbde59c277029cebc6428e59cce9f3ad644ddf55aa76cae514a177b39808b5dcce06a454dce4b8bf49385540cb81e717a26c5f0d63f59c8659222884631d4745e3114271ca0d03439f43178880cc809539424b1b8de6695a060cd256cb965aac1a0508070d05808120a161687818682c68001f22f2102ff90d1c1c48f9c09247a908ae72121cf332152ac4090774c88024d204f111f10e41d935294f348f123c5503ffd03927818076279c97920e923d878b5c2c9269bb8c501333e0fa7e299d147444fc562cdd6bb7cdb58a54ba8ccaff535b8b4cdd94f4eb9bc21ef7ac973a557696ef42aaf3a7ead990d74cd6eea630c6a5cd9ba9035dadeeb229301452070420960d47922e38d6f29a39dcce0b60850b999d499907bc79121ecccdc10033209c1d3c75cea8180da9a525a80ec7d65b6cc81d601bbbbe3ce71107f64e3f21081358a93e65969647c091f995b7c6a73fcc39fc11a76c24d70ba15ee0241cb2022f700230218716b8843d1e4047e489fff9e3f5b5e7faa4f080f4b6a20cecfbf8ef05b09626170171cf8021aa8dde0f93c118400ed70e7ccef90a5430dcdfce1420078eeaab44811ed989335865c8f0a51e55e84bc41b50e32eaa81505dfb1dc');
INSERT INTO gateway_audit.records VALUES (-250199415779382, 'forwarded:1', '\xecf891b7df8fb206c2d404');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'forwarded:1', '\xecf891b7df8fb206c2d404');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xecf891b7df8fb206c2d404');
INSERT INTO gateway_audit.records VALUES (-187888923949300, 'forwarded:1', '\xecf891b7df8fb206c2d404');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xecf891b7df8fb206c2d404');
INSERT INTO gateway_audit.records VALUES (-126957403231133, 'forwarded:1', '\xecf891b7df8fb206c2d404');
INSERT INTO gateway_audit.records VALUES (-90129814709423, 'forwarded:1', '\xecf891b7df8fb206c2d404');
INSERT INTO gateway_audit.records VALUES (-81120758107773, 'forwarded:1', '\xecf891b7df8fb206c2d404');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\xecf891b7df8fb206c2d404');
INSERT INTO gateway_audit.records VALUES (1799071530584835, 'unchanged:1', '\x28b52ffd450001e700250600520b221d7009da001c8189f95ac0d644c864b8aa1794449999c9359f5dffac2902000b0145af670609474e4e0aae617278caac986fbdf2ee32a098e47bf4aea821111c0c6907c742e520ace3a05622d45aaa601d0acadc3ed91436da928185ad52b5672743bd417e6bdef7d22c799efdd113d0dbdd4a6af3023baff8993a22ac11abad428625e6458820021300e77bf0f0e5d47b07772fb6e73504f0cbc20892d72bdd352f42d249d7b8f576e98aba5c5c5d39e7ba5121ea724fc29d07d5f620a36e5901f79ec04e');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\x86ac8cb8df8fb20600');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'unchanged:1', '\x86ac8cb8df8fb20600');
INSERT INTO gateway_audit.records VALUES (-192667742300435, 'unchanged:1', '\x86ac8cb8df8fb20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\x86ac8cb8df8fb20600');
INSERT INTO gateway_audit.records VALUES (1799071531591331, 'unchanged:1', '\x28b52ffd450001e7001d060052cb211d7009aa001c81db7c2da029659b0c57f511c924e377724d15ad3fd71201000b017b1fcf20018989c9261e931f6fccb3181dd708edc0b3106b3ae2dea0080e86720747333621b4e3b09a22566baba01d0aeba0ba98b386a1532c8bd3f59f0b5297f74963a47b6bee518225a9d351e03ef42d51145c86265a864ff1e756e2ef14c69e612698621b1300e77bf0f0e5d47b07772fb6e73504f0cbc20892d72bdd352f42d249d7b8f576e98aba5c5c5d39e7ba5121ea724fc29d07d5f620a36e5901e042ac68');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\xc69a87b9df8fb20600');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'unchanged:1', '\xc69a87b9df8fb20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xc69a87b9df8fb20600');
INSERT INTO gateway_audit.records VALUES (-98534556146432, 'unchanged:1', '\xc69a87b9df8fb20600');
INSERT INTO gateway_audit.records VALUES (1799071532607375, 'unchanged:1', '\x28b52ffd450001a802bd09009292331e6069da01a051bfbdb75fd47922220e4605c1996d7219d9e4080e01b8e460abbd0b0572409038142812855040f8a4b5d2398bae94777a8540124a8ff40aa25bb4553dd688d750f2b485f4d4166dc7653e56feee6938f92053846f98b976afd08c32e8f0022c04f4dea22124a071c6199daeceb8cc9b7abfd8f7df039b6a5c3916b1d7900e09831a0249501f8b0449a824199524ca204114946339656f5e6f69e5b1a276edf493e59e27dfbfebf7e71723f528772c0aec199eb5965bc8077ddd5822f3c6a6d76e57b252123a6c0e2300112f733e8b0032dfcbb3e8549b3c01c4775a1c8140780022d9afcbc2d0646140823c0006401ff0f8407cea8bf8f33d78f872c37bc9752f8ee73500f0cbc20892d72bdd352f42d249d7b8f576e98aba5c5c5d39e7ba5121ea724fc29d07d5f620a36e5901156dc68f');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\x9e9e83badf8fb206ecd301');
INSERT INTO gateway_audit.records VALUES (-258474785991942, 'unchanged:1', '\x9e9e83badf8fb206ecd301');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'unchanged:1', '\x9e9e83badf8fb206ecd301');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\x9e9e83badf8fb206ecd301');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'unchanged:1', '\x9e9e83badf8fb206ecd301');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'unchanged:1', '\x9e9e83badf8fb206ecd301');
INSERT INTO gateway_audit.records VALUES (-13302370349819, 'unchanged:1', '\x9e9e83badf8fb206ecd301');
INSERT INTO gateway_audit.records VALUES (1799071532606039, 'ownership:1', '\x28b52ffd65011303bd0700820e281c80076c009b14afd69b61454409c4e56c9fb6774584c88626bbf17c015c507991f56ef4ca5d5f499ec3860df5194b746b7c2cb6ce119d5c000901df5bb482031c376e3cf53c124b923b9354823fe697237e0b69c0a0a076208a4669ad84d0a251ca3cb13a10a950040581d0895b8f60dfa2ad2ab27759eb64d256eba9255a8ef1cb64a41ac8191605f60ccf7e7c596fec2fb5b40619975de3d6b4d586301f131e00017300f200c221204e039ecd8bcd1c480146860105e921105f05d17909e2e00c04a709c46004824d7f8d00e3d4e002fae555c0a57ce7bb5b12442f5d092f07b26b64715db41075b917e17a836a7b9051b7acdf6b1bc5');
INSERT INTO gateway_audit.records VALUES (-204836964680517, 'ownership:1', '\xae8983badf8fb206b68201');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xae8983badf8fb206b68201');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'ownership:1', '\xae8983badf8fb206b68201');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'ownership:1', '\xae8983badf8fb206b68201');
INSERT INTO gateway_audit.records VALUES (-41713004451213, 'ownership:1', '\xae8983badf8fb206b68201');
INSERT INTO gateway_audit.records VALUES (1799071532599525, 'renewal:1', '\x28b52ffd4500011001250600620b211b80076d00cc969ea831e6ed8ae32ba6d49b9c2485a404f34d00518d8483c2f5146da000c991232fb8a72053f68eb6e4e20fa19f39e275e8008221ad300e4ebd56a7a478943a6fa40aa30f25701806dc88f316f9144d33939d8d1af729b6384fe9e639d59b83969424f60845003dc3b39fb53ae1d7eadf3a3b9931aac605cff62aedcd06150010c4c115086e1c10e4191088c1206a7080fcf22af0048e1bdf99eb9658cf4b57c0cb01ec9a645d2656080172dda81075b927e1ce836a7b9051b7acfa1167c3');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'renewal:1', '\xcaa382badf8fb20600');
INSERT INTO gateway_audit.records VALUES (-131266714050244, 'renewal:1', '\xcaa382badf8fb20600');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'renewal:1', '\xcaa382badf8fb20600');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'renewal:1', '\xcaa382badf8fb20600');
INSERT INTO gateway_audit.segments VALUES ('forwarded:1', 1799071489980078, 1799071529582134, 21262);
INSERT INTO gateway_audit.segments VALUES ('unchanged:1', 1799071490340529, 1799071532607375, 7360);
INSERT INTO gateway_audit.segments VALUES ('ownership:1', 1799071490316396, 1799071532606039, 6931);
INSERT INTO gateway_audit.segments VALUES ('renewal:1', 1799071532599525, 1799071532599525, 773);
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-04 14:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 0, 0, 0, 'key', 'oauth-client');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-04 14:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 3, 0, 1, 0, 0, 0, 'address', '127.0.0.1');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-04 14:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 12, 0, 0, 9, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-04 14:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-04 14:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 15, 2, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-04 14:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-04 14:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-04 14:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 0, 0, 0, 11, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-04 14:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 2, 1, 1, 9, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-04 00:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 12, 0, 0, 9, 0, 0, 0, 0, 0, 0, 0, 0, 11, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-04 00:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-04 00:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 15, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-04 00:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-04 00:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-04 00:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 11, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-04 00:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 5, 1, 2, 9, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-04 14:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 12, 0, 0, 9, 0, 0, 0, 0, 0, 0, 0, 0, 11, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-04 14:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-04 14:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 15, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-04 14:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-04 14:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-04 14:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 11, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-04 14:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 5, 1, 2, 9, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 12, 0, 0, 9, 0, 0, 0, 0, 0, 0, 0, 0, 11, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 15, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 11, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 5, 1, 2, 9, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_periods VALUES ('month', '2027-01-01 00:00:00+00', 43, 4, 4, 30, 1, 1680, 15);
INSERT INTO gateway_audit.usage_periods VALUES ('day', '2027-01-04 00:00:00+00', 43, 4, 4, 30, 1, 1680, 15);
INSERT INTO gateway_audit.usage_periods VALUES ('hour', '2027-01-04 14:00:00+00', 43, 4, 4, 30, 1, 3669, 15);
INSERT INTO gateway_audit.usage_writers VALUES ('3CHJY4THJQLQGOS2Z4NNLQORN2', 15, '2027-01-04 14:05:34.629134+00');
INSERT INTO gateway_locks.additions VALUES ('days', 1, '2027-01-04 14:04:49.095563+00');
INSERT INTO gateway_locks.additions VALUES ('lines', 1, '2027-01-04 14:04:49.095563+00');
INSERT INTO gateway_locks.additions VALUES ('windows', 1, '2027-01-04 14:04:49.095563+00');
INSERT INTO gateway_locks.days VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2027-01-04 00:00:00+00', 1);
INSERT INTO gateway_locks.days VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2027-01-04 00:00:00+00', 3);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'KKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKK', 'f5e66efd-c451-4acf-bcbb-1a0e1cf02bb2', 1799071490313196, '2027-01-04 15:04:50.313+00', '2027-01-04 14:04:50.313+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'migration', 'fd3c85eb-5bf3-4686-b615-194f9a97f127', 1799071490317456, '2027-04-04 14:04:50.317+00', '2027-01-04 14:04:50.317+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('7b245b59-e93c-4c8e-8164-c3789a74b54a', 'report:7', '7c6c1dce-5ad7-4b11-92a5-d57867818d34', 1799071490329534, '2027-01-04 14:14:50.329+00', '2027-01-04 14:04:50.329+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'nightly.done', 'f77c44b2-8503-4d8a-bcbe-a2d08875cfbb', 1799071490358589, '2027-01-05 02:04:50.358+00', '2027-01-04 14:04:50.358+00', 'worker at 127.0.0.1 (started 2027-01-04T14:04:50.342Z)', false);
INSERT INTO gateway_locks.leases VALUES ('bdb84dd6-2968-4811-9b5b-1608b5e23432', 'sync:sk-lockgw_ucKfO73DcdWL2aRwvMHIW0Jpn2bxPVpL477AGl', 'f194265e-d99c-4510-ad77-4587a5736e32', 1799071490403759, '2027-01-04 14:14:50.403+00', '2027-01-04 14:04:50.403+00', 'worker sk-lockgw_ucKfO73DcdWL2aRwvMHIW0Jpn2bxPVpL477AGl', false);
INSERT INTO gateway_locks.leases VALUES ('354e03cf-28dc-46c7-b334-140c1503c9dc', 'cleanup', '0167e511-3ba6-4bd4-9227-88b2151c0315', 1799071490383704, '2027-01-04 15:04:50.383+00', '2027-01-04 14:04:50.383+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'report:7', 'f3d45d2b-aeff-4ba6-9ad1-0d5c1597311e', 1799071490324664, '2027-01-04 14:14:50.324+00', '2027-01-04 14:04:50.324+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.lines VALUES ('354e03cf-28dc-46c7-b334-140c1503c9dc', 'cleanup', '\x010000018f94abb4427a2e1047482000000000003338663039643762653033666661373203427a2e104747f000431990fbe55eff408f94abb40000', '2027-01-04 14:06:00.295+00');
INSERT INTO gateway_locks.lines VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'report:7', '\x010000018f94abb4427a2e1058d50000000000033233616538386662633734626539346300427a2e105d147000431990fbedc906488f94abb400003333376130643666376233623330373800427a2e105d532000431990fbee0649708f94abb400006562343938343335356664306264306500427a2e105d921000431990fbee43c0608f94abb40000', '2027-01-04 14:07:31.593+00');
INSERT INTO gateway_locks.migrations VALUES (1, '2027-01-04 14:04:49.095563+00');
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff0205', 1799071559601573, 0, '2027-01-04 14:05:58.602298+00', '2027-01-04 14:05:00+00', 12, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff026d', 1799071489216354, 0, '2027-01-04 14:04:48.216954+00', '2027-01-04 14:04:00+00', 4, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('7b245b59-e93c-4c8e-8164-c3789a74b54a', 1799071490329534, 1, '2027-01-04 14:04:49.336431+00', '2027-01-04 14:04:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('bdb84dd6-2968-4811-9b5b-1608b5e23432', 1799071490424329, 1, '2027-01-04 14:06:06.648862+00', '2027-01-04 14:06:00+00', 0, 0, '2027-01-04 14:04:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('354e03cf-28dc-46c7-b334-140c1503c9dc', 1799071532597052, 1, '2027-01-04 14:06:06.649431+00', '2027-01-04 14:06:00+00', 0, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 1799071490358589, 4, '2027-01-04 14:06:06.649431+00', '2027-01-04 14:06:00+00', 0, 0, '2027-01-04 14:04:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('0101c216-d541-4b79-a3d4-397e6053b7d6', 0, 0, '2027-01-04 14:05:28.581601+00', '1970-01-01 00:00:00+00', 0, 0, '2027-01-04 14:05:00+00', 0, 0);
INSERT INTO gateway_locks.windows VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 3600, 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2027-01-04 15:00:00+00', 1);
INSERT INTO gateway_locks.windows VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 3600, 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2027-01-04 15:00:00+00', 3);
INSERT INTO gateway_locks.windows VALUES ('0101c216-d541-4b79-a3d4-397e6053b7d6', 43200, '30bb5746-c783-a528-e3cc-7d45af494d06', '2027-01-05 00:00:00+00', 2);
INSERT INTO gateway_locks.windows VALUES ('0101c216-d541-4b79-a3d4-397e6053b7d6', 3600, '00000000-0000-0000-0000-000000000000', '2027-01-04 15:00:00+00', 4);
INSERT INTO gateway_registry.changes VALUES (1, 'd5d60765-494e-4cf1-8ea2-c07c8885fa00', '2027-01-04 14:04:49.9+00', '9a61e789-b530-4247-9bbc-7cda452555a8', 'signup', '3eaf4710-0482-4eb6-a64b-eb1b69fb0bba', '', '{"billing_day":17,"burst":20,"concurrent_requests":5,"credits_per_minute":1000,"locks_per_minute":2400,"name":"acme","plan":"pro","requests_per_day":1000000000000,"requests_per_hour":9000,"requests_per_minute":600,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (2, '7b154b7c-7117-49e7-a6e6-907d4aba8f97', '2027-01-04 14:04:49.982+00', '3c5fd035-dc01-43cd-b07d-2c1dbbcda95e', 'signup', '3eaf4710-0482-4eb6-a64b-eb1b69fb0bba', 'key_88979e28c56d3844', '{"sha256":"88979e28c56d38442a9450cc3e349327ac7a24e9a18251f342cc4241dbb72c3e","label":"server","last_four":"****","role":"service_role","permissions":["orders","locks.manage"]}');
INSERT INTO gateway_registry.changes VALUES (3, '2239728b-39d3-4c7b-81af-2daeb5c2c6f1', '2027-01-04 14:04:49.996+00', '5489cca5-5914-460f-a267-0a82dafa8996', 'signup', '3eaf4710-0482-4eb6-a64b-eb1b69fb0bba', 'key_e7ba009089ebb8dc', '{"sha256":"e7ba009089ebb8dca452a26d1781eaa88b252b3cab56f07bd0de1a891708e022","last_four":"FDsG","role":"anon","expires_at":"2112-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (4, '1d90ffe8-d4bd-4a8e-b4f7-8f7abf70bb61', '2027-01-04 14:04:50.015+00', 'da7307b5-42f5-4348-ae06-7757b4b26ec6', 'signup', '3eaf4710-0482-4eb6-a64b-eb1b69fb0bba', 'key_7981553347a1d1b7', '{"sha256":"7981553347a1d1b73a374056c2201f4567cfc82a15e88266d88966876dad5d4c","label":"leaked","last_four":"7AGl","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (5, 'c2202660-7ebb-4630-8fb2-e72e94838155', '2027-01-04 14:04:50.029+00', '408dc943-0ecf-4652-bcc6-8687de26655b', 'signup', '3eaf4710-0482-4eb6-a64b-eb1b69fb0bba', 'key_7981553347a1d1b7', '{"sha256":"7981553347a1d1b73a374056c2201f4567cfc82a15e88266d88966876dad5d4c","label":"leaked","last_four":"7AGl","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (6, 'b6ab4158-1b4c-446b-bbd6-2a26627ae4c0', '2027-01-04 14:04:50.059+00', 'fb2f7b6d-9aab-4c9a-ac82-671c12512364', 'signup', '3eaf4710-0482-4eb6-a64b-eb1b69fb0bba', 'key_a6c1a296f774483e', '{"sha256":"a6c1a296f774483e54b9d014e35caea07a34e5f7c726834abdbbe3bd621ec187","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (7, 'c778c93c-3288-47a5-abde-74fb45a3a8d8', '2027-01-04 14:04:50.089+00', 'dc237132-c705-4fd5-a2fc-d97bcae3c798', 'signup', '3eaf4710-0482-4eb6-a64b-eb1b69fb0bba', 'key_a6c1a296f774483e', '{"sha256":"a6c1a296f774483e54b9d014e35caea07a34e5f7c726834abdbbe3bd621ec187","last_four":"****","role":"service_role","expires_at":"2020-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (8, '7b01a864-d88f-4dde-b56a-98b8d745e282', '2027-01-04 14:04:50.107+00', '54459052-98e9-40ab-a618-f52ae451d46f', 'signup', '3eaf4710-0482-4eb6-a64b-eb1b69fb0bba', 'deploy-1', '{"revoked":true,"signed":true}');
INSERT INTO gateway_registry.changes VALUES (9, '4b0747bd-c3eb-4ffb-aeec-72e5a6cbb18c', '2027-01-04 14:04:50.123+00', '38351031-bd29-49f5-a623-fba837e963bc', 'signup', '6ede0d98-954c-4e1f-9834-485e7ba7fef6', '', '{"name":"gone","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (10, '4879d52f-f381-4f96-b696-9d5efe7e9916', '2027-01-04 14:04:50.161+00', '0cdfdf69-e28c-44c9-b2fe-7d677c461427', 'signup', '6ede0d98-954c-4e1f-9834-485e7ba7fef6', 'key_f6d4488e85f978a3', '{"sha256":"f6d4488e85f978a319d85a9788f1665f729da605c4ea025017bb40b8bbc3dac2","last_four":"6OcJ","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (11, '07db2d14-6cb1-48bc-888f-89f72a0e4e94', '2027-01-04 14:04:50.179+00', '071c4e88-758d-440b-9155-e805e7dce9ff', 'signup', '6ede0d98-954c-4e1f-9834-485e7ba7fef6', '', '{"name":"gone","plan":"free","removed":true,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (12, 'e47a90db-a030-4633-b0bd-2f5ee539fe32', '2027-01-04 14:04:50.179+00', '071c4e88-758d-440b-9155-e805e7dce9ff', 'signup', '6ede0d98-954c-4e1f-9834-485e7ba7fef6', 'key_f6d4488e85f978a3', '{"sha256":"f6d4488e85f978a319d85a9788f1665f729da605c4ea025017bb40b8bbc3dac2","last_four":"6OcJ","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (13, 'ab7bd03d-65d3-4343-a9e3-65cde3ae5f2a', '2027-01-04 14:04:50.191+00', '15525920-285d-48cf-af28-f3b72ba348fc', 'signup', '8ef9b9d9-dfff-46f8-a551-37b4359cd477', '', '{"name":"unpaid","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (14, '65133f00-94f4-4041-93dd-68e7fc930f8e', '2027-01-04 14:04:50.21+00', '5bc9d902-8503-48f7-b50a-990629a24014', 'signup', '8ef9b9d9-dfff-46f8-a551-37b4359cd477', 'key_33a46700db32c3a2', '{"sha256":"33a46700db32c3a2be5e993adbcef8992f85c42f64824526a7fddefad4d92208","last_four":"MYvh","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (15, 'bcb79fa6-fe62-46c5-b47d-6ee8498edcf6', '2027-01-04 14:04:50.226+00', '4d185fc1-b6eb-49d6-8c30-71ba84a23dea', 'signup', '8ef9b9d9-dfff-46f8-a551-37b4359cd477', '', '{"name":"unpaid","plan":"free","suspended":"fully"}');
INSERT INTO gateway_registry.migrations VALUES (1, '2027-01-04 14:04:49.605611+00');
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
