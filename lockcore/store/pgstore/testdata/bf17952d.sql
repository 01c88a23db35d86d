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
INSERT INTO gateway_audit.additions VALUES ('history', 1, '2027-01-02 13:08:24.398272+00');
INSERT INTO gateway_audit.additions VALUES ('history', 2, '2027-01-02 13:08:24.398272+00');
INSERT INTO gateway_audit.additions VALUES ('lists', 1, '2027-01-02 13:08:24.398272+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 1, '2027-01-02 13:08:24.398272+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 2, '2027-01-02 13:08:24.398272+00');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'store', 'origin', '{"began":"2027-01-02T13:08:24.738932951Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T13:08:29.358Z","last_used":"2027-01-02T13:08:30.586Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T13:08:25.766Z","last_used":"2027-01-02T13:08:27.038Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T13:08:25.853Z","last_used":"2027-01-02T13:08:25.916Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '90628042-d930-44e5-b2fd-9f678630518e', 'website', '{"role":"anon","first_used":"2027-01-02T13:08:26.972Z","last_used":"2027-01-02T13:08:27.007Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'oauth-client', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T13:08:27.045Z","last_used":"2027-01-02T13:08:27.045Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '90628042-d930-44e5-b2fd-9f678630518e', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T13:08:25.736Z","last_used":"2027-01-02T13:08:27.024Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '90628042-d930-44e5-b2fd-9f678630518e', 'leaked', '{"role":"service_role","permissions":["*"],"revoked":true,"first_used":"2027-01-02T13:08:27.029Z","last_used":"2027-01-02T13:08:27.029Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T13:08:25.825Z","last_used":"2027-01-02T13:08:26.957Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '0101c216-d541-4b79-a3d4-397e6053b7d6', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T13:08:27.049Z","last_used":"2027-01-02T13:08:27.07Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '5e1636ad-3b22-4990-be2c-4147652a18df', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T13:08:28.083Z","last_used":"2027-01-02T13:08:28.754Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '83a654b0-32f9-49dc-a7d0-edee3cf494b7', 'signup', '{"role":"service_role","permissions":["registry.manage"],"first_used":"2027-01-02T13:08:25.292Z","last_used":"2027-01-02T13:08:25.647Z"}');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'gateway', 'H4J355I5UI3NRAQM2BKE5IAPDD', '{"gateway":"vm-21267","reported":"2027-01-02T13:09:24.286989364Z","written":"2027-01-02T13:09:24.283384685Z"}');
INSERT INTO gateway_audit.lists VALUES ('registry_receipts', 'all', 'receipts', '{"receipts":[{"number":15,"stamp":"81688a1a-04a5-4f78-b211-b88a4dacbc0e","time":"2027-01-02T13:08:25.626Z"}]}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'cleanup', '{"first_attempt":"2027-01-02T13:08:25.844Z","overdue_seconds":806400,"overdue_set":"2027-01-02T13:08:25.844Z","start":{"started_at":"2027-01-02T13:08:25.844Z","worker":"cron-3 pid 4711","owner":"f4c822999d89b79b","expires_at":"2027-01-02T14:08:25.844Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 'export:sk-lockgw_qXKS7ozvWoTp5w2C2uso5fp8BkaIHHZA1frmR5', '{"first_attempt":"2027-01-02T13:08:25.908Z","overdue_seconds":129600,"overdue_set":"2027-01-02T13:08:25.917Z","last_failure":{"worker":"worker at 127.0.0.1","started_at":"2027-01-02T13:08:25.908Z","ended_at":"2027-01-02T13:08:25.917Z","reason":"rejected sk-[token]","duration_seconds":0.009},"start":{"started_at":"2027-01-02T13:08:25.908Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '90628042-d930-44e5-b2fd-9f678630518e', 'nightly', '{"first_attempt":"2027-01-02T13:08:25.795Z","overdue_seconds":129600,"overdue_set":"2027-01-02T13:08:25.801Z","last_success":{"worker":"worker at 127.0.0.1","started_at":"2027-01-02T13:08:25.795Z","ended_at":"2027-01-02T13:08:25.801Z","duration_seconds":0.006},"period_seconds":43200,"start":{"started_at":"2027-01-02T13:08:25.795Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'backup', '{"first_attempt":"2027-01-02T13:08:25.829Z","overdue_seconds":129600,"overdue_set":"2027-01-02T13:08:25.832Z","last_failure":{"worker":"worker at 127.0.0.1","started_at":"2027-01-02T13:08:25.829Z","ended_at":"2027-01-02T13:08:25.832Z","reason":"exit code 1","duration_seconds":0.003},"start":{"started_at":"2027-01-02T13:08:25.829Z"}}');
INSERT INTO gateway_audit.lists VALUES ('admitted', 'all', 'credentials', '[{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"5609793651008973731","used":1798895344},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"15219856937363745263","used":1798895344},{"project_id":"0101c216-d541-4b79-a3d4-397e6053b7d6","hash":"6626533034171437719","used":1798895334},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"7261288842668572690","used":1798895334},{"project_id":"7b245b59-e93c-4c8e-8164-c3789a74b54a","hash":"17068360588018382736","used":1798895334},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"17233661943319982011","used":1798895334},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"1776179077014951339","used":1798895304},{"project_id":"5e1636ad-3b22-4990-be2c-4147652a18df","hash":"2690944754881044031","used":1798895304},{"project_id":"bdb84dd6-2968-4811-9b5b-1608b5e23432","hash":"4446255414651773089","used":1798895304},{"project_id":"5e1636ad-3b22-4990-be2c-4147652a18df","hash":"5941885129959408026","used":1798895304},{"project_id":"7b245b59-e93c-4c8e-8164-c3789a74b54a","hash":"7089983676204142625","used":1798895304},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"8119744482839171003","used":1798895304,"public":true},{"project_id":"0101c216-d541-4b79-a3d4-397e6053b7d6","hash":"9796944774270286382","used":1798895304},{"project_id":"ea19911b-7e46-45a8-a3d9-828ea549db18","hash":"10843431765944820805","used":1798895304},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"12682736133479742360","used":1798895304},{"project_id":"7b245b59-e93c-4c8e-8164-c3789a74b54a","hash":"12713130332954419289","used":1798895304},{"project_id":"ea19911b-7e46-45a8-a3d9-828ea549db18","hash":"14790593720730325699","used":1798895304},{"project_id":"bdb84dd6-2968-4811-9b5b-1608b5e23432","hash":"16460687507434654250","used":1798895304},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"16685530200814463163","used":1798895304},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"17757565658451430085","used":1798895304},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"18327829327208127883","used":1798895304}]');
INSERT INTO gateway_audit.lists VALUES ('gateways', 'all', 'BI7V65PNBS3QKQKV3MLKRUHT7L', '{"name":"vm-21267","version":"bf17952d","policy_version":"4e1ea2ab6936","warnings":["requests were billed an estimate in the last five minutes, on /chat (lowered_number): a stream reported a number and later a lower one, and the higher one was billed; have the API send only true totals, or sell another endpoint","requests were billed an estimate in the last five minutes, on /answer (no_number): a response had no whole number in its cost field; check the route''s cost_field, and have the API send its usage in every response, uncompressed. An OpenAI-style chat stream needs stream_options.include_usage","a key with a scope but no list of permissions was used in the last 15 minutes: OAuth''s scope claims (scope, scp) don''t limit a service-role key, so it has all permissions; add permissions to its claims or, if its issuer is in the policy, to that issuer''s rule. The service log has its project and id","policy.yaml:17: name: the value from this \u003c\u003c is ignored because the \u003c\u003c on line 17 comes first, although most YAML tools use the last; replace the \u003c\u003c keys with one list that starts with the anchor that should win, as in \u003c\u003c: [*strict, *base]"],"problem_count":0,"failing_instances":[],"failing_issuers":[],"problems":[],"secret_fingerprints":["69c557ea"],"policy_loaded_at":"2027-01-02T13:08:23.787Z","revocations_digest":"e915041cdf55","signing_keys_digest":"2bc497ef200c","registry_change":15,"open_streams":1,"started_at":"2027-01-02T13:08:24.685Z","reported_at":"2027-01-02T13:09:30.685Z","uptime_seconds":66,"silent":false,"has_usage_heartbeat":true}');
INSERT INTO gateway_audit.migrations VALUES (1, '2027-01-02 13:08:24.398272+00');
INSERT INTO gateway_audit.notes VALUES ('inherited', '32');
INSERT INTO gateway_audit.notes VALUES ('unindexed', '1798895304725155');
INSERT INTO gateway_audit.notes VALUES ('gateway:H55N2AL2EEVDS4XJXBFXSO7ZDC:ids', '96 1798895362529387 1798895383510433 vm-21267');
INSERT INTO gateway_audit.records VALUES (1798895305521215, 'forwarded:1', '\x28b52ffd6501200b950f0052645b1d4013e874511347dde10921d0bc9f2c4b4a5436d94df67e8dbfd9de13229a085f7154485824f489cdaeb7e811795bb2995dedc914626b216753979833ba4679913b74cebba59c2ba737f3808061c0cf11ed6cf592314f43e5b47491d7a6d662d3a8f030c2fb7333e4ef1d53d9dbcd9b0d531aac67fdeae25a97f82b116272f2a03fa26876b094d48da89cc5d98123453c0c180c100c0adc7e3f7fef0e2e527b2d5de5b4a962a6f5474d2549e27a673e0fc1b6b77555cde486fc242d95de5aeeada586664f26ca889ce6baea63eb9e3d8d79aa95142c9558a295da5cf66b07a13aa2181c29e2b190f097dfdba609277abedf5b4b997c53e6bc169f5feda127fa001d01cd7858131b87186248e3be236f77e7db94774b9ab2d8ddcb9bb532f7d45a329f103e301e0d0a1c171918100fe9c24283e20102a38dbe26275342a90c75a9835eeb13cc32a3cb253dd7980f1f91450137813c06b43aab76ffd533cc5eb610325f7cabc596a75e394f82262f20d06220523b7edc249de8664d251a105387c50752817b21c55092401d121f202989701a10509c360f98a472774fc2c1c68fd1824871de3c0496341c14f797c6f191a1c15f49c3519c352f8049431051d7c7331081c389d459e2e30bf1791c7c0ecedcd65dfbf9bc089baf4c0439ac4c8ee74a54880af724641e54fb20a3ee580125fb1a23');
INSERT INTO gateway_audit.records VALUES (-260048914574628, 'forwarded:1', '\xfee0e3babe85b206e4c50e');
INSERT INTO gateway_audit.records VALUES (-232890879736477, 'forwarded:1', '\xfee0e3babe85b206e4c50e');
INSERT INTO gateway_audit.records VALUES (-218934022323675, 'forwarded:1', '\xfee0e3babe85b206e4c50e');
INSERT INTO gateway_audit.records VALUES (-216447725521854, 'forwarded:1', '\xfee0e3babe85b206e4c50e');
INSERT INTO gateway_audit.records VALUES (-190064800166142, 'forwarded:1', '\xfee0e3babe85b206e4c50e');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xfee0e3babe85b206e4c50e');
INSERT INTO gateway_audit.records VALUES (-154514296274769, 'forwarded:1', '\xfee0e3babe85b206e4c50e');
INSERT INTO gateway_audit.records VALUES (-136907352899400, 'forwarded:1', '\xfee0e3babe85b206e4c50e');
INSERT INTO gateway_audit.records VALUES (-105855942821988, 'forwarded:1', '\xfee0e3babe85b206e4c50e');
INSERT INTO gateway_audit.records VALUES (-58720594772086, 'forwarded:1', '\xfee0e3babe85b206e4c50e');
INSERT INTO gateway_audit.records VALUES (1798895305770873, 'ownership:1', '\x28b52ffd6501da07ed0c00521c461a700be89c681e63aba21112c9f72a70fe92ec263b497cefffdd43885ca42d9befee29f36de5c91ed31fa9247978333ee55a93e94f7a7443ae44f308635ba5ed9e5175ead5554fbd63d00f4bc2ee25f3edd3b87e8cae86402b73753d7f487124f8454a916404434261c124f62eb5584b5bcb0f738da6de7372c249fe05c94c0f7c63f00a3dc6d473ae65667ecd647d3525f90ce1020304cbf4e6cdef6b1e674549a127a5a93c27196287461ac3ac07f020c07b7684d060451555f0656dc1965768c95aa8deed5c6b69c619500c1602901214128f7a9ea8f191dbbaf481843948283898362ddce63d4ee51c21359954e8852eab6fcbbb567b17b9d0437421d008aec88a78b989edd62b0eea72423b4c92f11695c3624e19013720200308212007997a6467c143235d562a0de8459a8839724340729202c2860142cd86663863462e0f0d9e48716a5e243a5ec494b8ae1fe9035367e648e0a0b1ac0f2391e2b47993e83c240eae084e0f31d810d8f01822c863d502397a754c780b53afe7f2ac26d1958f38b84886713e65e23a1412951c91b0664cb51d64d4312b7806e1dd');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'ownership:1', '\xf29d82bbbe85b206b09f03');
INSERT INTO gateway_audit.records VALUES (-249030643175078, 'ownership:1', '\xf29d82bbbe85b206b09f03');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'ownership:1', '\xf29d82bbbe85b206b09f03');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'ownership:1', '\xf29d82bbbe85b206b09f03');
INSERT INTO gateway_audit.records VALUES (-193698388627095, 'ownership:1', '\xf29d82bbbe85b206b09f03');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xf29d82bbbe85b206b09f03');
INSERT INTO gateway_audit.records VALUES (-151331379349158, 'ownership:1', '\xf29d82bbbe85b206b09f03');
INSERT INTO gateway_audit.records VALUES (-124867322974765, 'ownership:1', '\xf29d82bbbe85b206b09f03');
INSERT INTO gateway_audit.records VALUES (-106444378036390, 'ownership:1', '\xf29d82bbbe85b206b09f03');
INSERT INTO gateway_audit.records VALUES (-36347814331337, 'ownership:1', '\xf29d82bbbe85b206b09f03');
INSERT INTO gateway_audit.records VALUES (-15465426296471, 'ownership:1', '\xf29d82bbbe85b206b09f03');
INSERT INTO gateway_audit.records VALUES (1798895305721785, 'forwarded:1', '\x28b52ffd6501780d0d1300a2ec6d1d4013e87451d5733112423c03df912976bbee6eb29becfd1a7fb3bd2744c98c681b7298280f4922235eeb6fb2c4f6184e5bede7554ca2f59b5225c9bd9b4c0c39444d7bd424316e3e4d4afcba4da5ee8c567994a5df6d8ce98f9825dfa6bc1b5294c5ee5edeac95b949ad21f3e8a0e37f6fb7cb297d3c59d466eba07ba1af9627bc3afac714f46cc41e068c668f999c9cc72bdd66e6858e4a1d4f5a9b592af1417eb48f15b903028601be545e434e87497591635639fef5c768a1262ab3e79d8ab322bc88fef7c6a8d9f79393579242a6789924b5b40d6b11a3f2bcc988dd9acb848a5ef094a164ca38d1f263579ece71555557f474377bb8dca54cae0a32a6d424ad82da2add5aab97ce43ececc1f04078141ca72a776ad389ad27e22da3fa659cb4142da9532c992deb2366a181221c0b099edc9aba689fae880dad96a1f3e588b58e22971d66eb036c0434e36149641c6288218dbfc8e2994c6dc8709bd152fd52c79256ca4fead8498e0d3b2c1c0d0a1a151716100ea8820263c201c2a28dbea624113aa8ec74a9e4bcd627cc32a3cb25bd5f53b57191450137813c06b43aabded4c81f7552142b99a4d4e9a2b52829d56f7ab7a44020e06220d2324563d6ecaee194ebaf1a20509c6e9e86469a3f3920093e104d031029ce362f4b2c51ba5b2578ef8432047fa94222ab37e0c608d421f1a1a48811102488c34d1251676d1eee916807f225410aea10e28b1c244ddf1fc70624527cc51ff42995eef83a8203211584bd9421cd43120124eaf6740621e67022c567f3f420fece83c7c1a9db3a663f3d4444cb52264039ac0c8ee73a2a44957b12320faa7d905137ace9083d4e');
INSERT INTO gateway_audit.records VALUES (-258556058726102, 'forwarded:1', '\xf29efcbabe85b206e0cc14');
INSERT INTO gateway_audit.records VALUES (-187361578667640, 'forwarded:1', '\xf29efcbabe85b206e0cc14');
INSERT INTO gateway_audit.records VALUES (-184316963007764, 'forwarded:1', '\xf29efcbabe85b206e0cc14');
INSERT INTO gateway_audit.records VALUES (-180132247941683, 'forwarded:1', '\xf29efcbabe85b206e0cc14');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xf29efcbabe85b206e0cc14');
INSERT INTO gateway_audit.records VALUES (-158234022323753, 'forwarded:1', '\xf29efcbabe85b206e0cc14');
INSERT INTO gateway_audit.records VALUES (-136907352899400, 'forwarded:1', '\xf29efcbabe85b206e0cc14');
INSERT INTO gateway_audit.records VALUES (-99753133855503, 'forwarded:1', '\xf29efcbabe85b206e0cc14');
INSERT INTO gateway_audit.records VALUES (-99308797797208, 'forwarded:1', '\xf29efcbabe85b206e0cc14');
INSERT INTO gateway_audit.records VALUES (-73854496289621, 'forwarded:1', '\xf29efcbabe85b206e0cc14');
INSERT INTO gateway_audit.records VALUES (-30901197336625, 'forwarded:1', '\xf29efcbabe85b206e0cc14');
INSERT INTO gateway_audit.records VALUES (-394138260395, 'forwarded:1', '\xf29efcbabe85b206e0cc14');
INSERT INTO gateway_audit.records VALUES (1798895305942329, 'unchanged:1', '\x28b52ffd65018b0ddd1b0012399722406fda9fc5c8bea05a5d74f5d2eec737545d063f186d6e4a4a4a0bb1f9b32aae39130019fe68495de14c262b52719a8837a71aa76bcb566c6686df5063736991699caf9d937b3b62dd6ecfaedaf6e27653f82e1bbdb162a2b5f47de9ab7f4ec94c9b3ae2d79e527ce684ca52e33753c8d03677458f8b27796c274669bda177ee256a0c59a285eedba88c7bc8b46ccce7b23f1a9a27712a0c287920adb978120ed4a255faabb995ca3dc572213f4bd88a1b7b35c364ae29a52ca5c335130e13a9384d67373888890986c77bd69b3c1e52a138128ff27824cd991814281020349bc9e9dbbe117f72669c61672b5cd98dad9dc3d586525baa922eec4b66a2ff6f38958637221c0ad378ac517926221a1047e33ceb511c038e8883982c8a0622b3dbf37535d5ea2bd69e637589ab5be163dae8ac394c4e06bd56ff6af1ae3cce242201f1f0505e53e14424cd49a61b634e46eb8c32b532b2ed5aef7fb711af8422174f820169cdc5b3dcbccf594aa4c89c29544d8d09a945e45c27e6184af645ad1ab3f7e956996b74ec25640cd3c81043b828d75deaa7b430d25460d6d44c9eec2a25f50b9a4960c155c3bd0a65559e80c66b1cb75c4c2a0f0e108d5b8ff2927a324a8f18858e5986feba315939dcceb428952a3ba7ca84b235e4ebeff1db2b6ca68dc91943f5d72e9302c8703cef596f12b158110ec780e3d1ea62048503e258dea5d7bd87b61e25f29ef5b613e9924b2ebfdaa8ac86673b6f7beed35acd8af22414a762b5b3fea5d273c3469af0a5d6d8583d54cebc977d7f26cef4bff842524258153651139fc967cb1c2d5e85eb15c34dac9159c6613f869fab146d2090420010343b81142323a6669f058e8a43a213543800251b8076f4497f360cf8e38fa5831f271ecb850184c0fd088855065a9c6a3e462201aee980389d6a0b875b0ea0d76440882a6c7c40c22803d489f68d06f0c0385c88320c7f386740e066e29f3451f2f538369a312a311faa142b8f81d5d24d9a37d00c0ea947368574987de39310c9d13c8ab32e61df53878aafce0c0aa92353b719124164b00e1dd0b4005ceb036aa6338c71e81018a3cf9953cd577806815445079f1f5b7687702565c580e9f48af8f3722476d93c87e0a449af3f2436018bc525c5c884577acd47e18fb8e94ad3acc0224302062096d360b3424e5c603be774107e323859034336e803188252f8a5c5c01e0310d7a085a8724f42e741b50f32ea9e15f454a2c2');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\xf29497bbbe85b206f6c413');
INSERT INTO gateway_audit.records VALUES (-266413834457661, 'unchanged:1', '\xf29497bbbe85b206f6c413');
INSERT INTO gateway_audit.records VALUES (-264411704622111, 'unchanged:1', '\xf29497bbbe85b206f6c413');
INSERT INTO gateway_audit.records VALUES (-246080936493373, 'unchanged:1', '\xf29497bbbe85b206f6c413');
INSERT INTO gateway_audit.records VALUES (-244569428391890, 'unchanged:1', '\xf29497bbbe85b206f6c413');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'unchanged:1', '\xf29497bbbe85b206f6c413');
INSERT INTO gateway_audit.records VALUES (-218951088200687, 'unchanged:1', '\xf29497bbbe85b206f6c413');
INSERT INTO gateway_audit.records VALUES (-208115868663497, 'unchanged:1', '\xf29497bbbe85b206f6c413');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'unchanged:1', '\xf29497bbbe85b206f6c413');
INSERT INTO gateway_audit.records VALUES (-180139363968912, 'unchanged:1', '\xf29497bbbe85b206f6c413');
INSERT INTO gateway_audit.records VALUES (-179083426738853, 'unchanged:1', '\xf29497bbbe85b206f6c413');
INSERT INTO gateway_audit.records VALUES (-174403248637020, 'unchanged:1', '\xf29497bbbe85b206f6c413');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xf29497bbbe85b206f6c413');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'unchanged:1', '\xf29497bbbe85b206f6c413');
INSERT INTO gateway_audit.records VALUES (-94873470179538, 'unchanged:1', '\xf29497bbbe85b206f6c413');
INSERT INTO gateway_audit.records VALUES (-55063100520285, 'unchanged:1', '\xf29497bbbe85b206f6c413');
INSERT INTO gateway_audit.records VALUES (-41249241448525, 'unchanged:1', '\xf29497bbbe85b206f6c413');
INSERT INTO gateway_audit.records VALUES (-35656473592998, 'unchanged:1', '\xf29497bbbe85b206f6c413');
INSERT INTO gateway_audit.records VALUES (1798895305919973, 'ownership:1', '\x28b52ffd6501bb143d1b00a2f98a1d400fd801970582d6608d4c4484ebd833affd26bbc94ee086797ab92f44ef7864bf3af39dbf45b36c4ad15a47a54e39ad830c9692e4b5b2d9c7727ebafdb9fd76526f3c44083a975202c2e1c10265b7efb53dfa3ce99aa5ac97f3976a53ad3b64cb50b2298930fa91b9bef8ebeb261d62fe1c64ee092909df722fdd0a9f3657822495e196ba455a49ce8a20326c46d6f74854ff66cbecf7b363c72398b527954a442d757245cc4eb6992e1e7bbdd7c8e6ebedf563b1e101494dc9b464dc74e5498619240475232a27712eb8400a180dd3701181a989688b1b5f952d5f77aee5fc587c8e7a3945add92c7709271b834e8f947a7b5d9f56a342aa0d5acb4cec2353ed55dd3855bfcbfbf97f44379a1a085a309a86cea9e7bb3f91c36c5f04a15772d34a24b3521a4759bcff70cc050492fcf7b62fbdd37ab964326fcbb0496db21632e9d4f1c44d46d5f4d833bf477ff4e2ddc5ac6341fb557c985030a498f3266dcf985e6966a936ac658e6325938674530d916dd1c917f3d2272fa132df2f7cd7d273b0cc41553d7bf02a9b1d561c120406040e3a0819331121d01090589888401005c521a1f93ced9313f159d29ea77c0ba97ed7ba834819e5d777029021d08c87c54071871d76342eea91fa7ebadf6bb9effecd7bd71a70101e02b21a1c20cc6172ee6f534ae679fb6241e2c000a101022940385420bfb5646f4e5f2761a945aa65f9a750cd91edb57ff5f2fb586cb835f208d0eaac5ad592a8ff39bada455e26ad564a730a53732ad1808320e0e206c86a5169aa46ce949255c972bad2143a4205a6fd604063a7d04efe00df8366cdc30e253a9ef1506500b228bc74e5c264d8a26b533bb5c307e8e921f181a44706d2867c87e1ac1563d04d07d4e7022ae5d43c941423274548bbd522c65fb36f8118057ffe003de5d43c90f4c840ede00cbf1d6a9a295f9880b5141e92dc0dfa6670681dcb0c41f91a4e1ba3c167f9a567e6d3bc9414231f61dcd8e540cfd90da32902349ab157aa45f078227c964af9685e4aeac881a164533221a864111c512e98421f8c0ba5c07c487c28292307375516200b9086422e23186509c371015f7acd87892f3294b0918546a8c16319903f2cb06574da31c0964e0d8b3f0ce97c051efcc19c32e8e005c4d6df88304e1517dcf32ae3827ee6d37f12509fae8a8183da1b5b5c012d443df724847950ed071975d00a62ab64ec');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'ownership:1', '\xcab794bbbe85b20696880f');
INSERT INTO gateway_audit.records VALUES (-267804915349098, 'ownership:1', '\xcab794bbbe85b20696880f');
INSERT INTO gateway_audit.records VALUES (-263066582748589, 'ownership:1', '\xcab794bbbe85b20696880f');
INSERT INTO gateway_audit.records VALUES (-218951088200687, 'ownership:1', '\xcab794bbbe85b20696880f');
INSERT INTO gateway_audit.records VALUES (-211184562318628, 'ownership:1', '\xcab794bbbe85b20696880f');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'ownership:1', '\xcab794bbbe85b20696880f');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xcab794bbbe85b20696880f');
INSERT INTO gateway_audit.records VALUES (-141127687351674, 'ownership:1', '\xcab794bbbe85b20696880f');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'ownership:1', '\xcab794bbbe85b20696880f');
INSERT INTO gateway_audit.records VALUES (-129641148533328, 'ownership:1', '\xcab794bbbe85b20696880f');
INSERT INTO gateway_audit.records VALUES (-115778147247072, 'ownership:1', '\xcab794bbbe85b20696880f');
INSERT INTO gateway_audit.records VALUES (-110418112434227, 'ownership:1', '\xcab794bbbe85b20696880f');
INSERT INTO gateway_audit.records VALUES (-77867043639582, 'ownership:1', '\xcab794bbbe85b20696880f');
INSERT INTO gateway_audit.records VALUES (-52236545035386, 'ownership:1', '\xcab794bbbe85b20696880f');
INSERT INTO gateway_audit.records VALUES (-49782569946120, 'ownership:1', '\xcab794bbbe85b20696880f');
INSERT INTO gateway_audit.records VALUES (-44448231411817, 'ownership:1', '\xcab794bbbe85b20696880f');
INSERT INTO gateway_audit.records VALUES (-31044940084742, 'ownership:1', '\xcab794bbbe85b20696880f');
INSERT INTO gateway_audit.records VALUES (-27171889611432, 'ownership:1', '\xcab794bbbe85b20696880f');
INSERT INTO gateway_audit.records VALUES (-11916378055199, 'ownership:1', '\xcab794bbbe85b20696880f');
INSERT INTO gateway_audit.records VALUES (1798895305893993, 'forwarded:1', '\x28b52ffd6501ea03dd0a001213371f6087db1365b83f18f1a3c0cfedf120082e38a24da1a54d4924e3ad0a5670229c7d946ab54c758234cb3308f2892669c9c260fcdff28667fc57936a4e5dadddfaedfa6fdf5b0f91b3e3434ac243a2c6d556e55f024848f468011b4d93408600c20358f5d196300b03afd5c58501cbc3ca4b59b54aa45837e3d496304d015abb52d393270faf161ee10d0246125259f767de4d0b792fc3e315084d591e8ce3150ec6c1a284f695eb5c8a4e3986aa9db0175b5cefa576cfa5b53a25a6faa86d9d0de9c0266a22a37c05ad77f0e74777cee1c159c2e44a414f94c8fb032b007bc4087c244c0d661c90ea48308c8d40b0ac9ce76b79c8d6f2763d326107269e038a1334af8ee82691181c8f18388c1cfef70ce6212726860036044734c401c08f658c0088f02af0440ce105df6435a99002a9880951b1316093d85e33305d57c710f65d7c80b164b2855c372a445dee49b8f3a0da1e64d42d2b04aa6334');
INSERT INTO gateway_audit.records VALUES (-231442239309103, 'forwarded:1', '\xd2a191bbbe85b206feac03');
INSERT INTO gateway_audit.records VALUES (-218951088200687, 'forwarded:1', '\xd2a191bbbe85b206feac03');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xd2a191bbbe85b206feac03');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xd2a191bbbe85b206feac03');
INSERT INTO gateway_audit.records VALUES (-29369326219940, 'forwarded:1', '\xd2a191bbbe85b206feac03');
INSERT INTO gateway_audit.records VALUES (1798895306967064, 'unchanged:1', '\x28b52ffd6501ca04d50a00d253361e6069d801a08bb05e0da646babf9b38181504375c4636d9c9a9e311640988570ebdc150200816870246b2120a8adb3be72fadaef19251218996878ff5e135f48518e326d56d56b9341e721f8d73a45f07e169ff22ac1227b29ef27ee13c7f738a601ab74e3d96bc6bcb59d93b32e908b010e09d98769080e5ca15cfde2fdc6bee770d9ff21bf33eb06b0a23fa1eeab038d4128a242d10126721923a2b499641a25048ea931e63ba455b55649e7a2d29938624bdb5acdec8f8bb5f3a0de60c8a027986677e8fd66c52092167c828b2e4b3b6492d437ce589342e2060420800dc1d9edfa4e0e402397101b7d36c4e482e2f440442b5015b7a48e6610a24666481c2c94c0204e39bef088ce0c4ea01d088401e65001d30dacd5f60174059bb8096fac1bc7488377f70f038ed3e983b36e70f01e4656a0132af729fd720dd01b76eb545d7d3dc5e4d26b98e0a51734fc2f3a05a071975c10a7d9d5ef0');
INSERT INTO gateway_audit.records VALUES (-212683320992994, 'unchanged:1', '\xb0a094bcbe85b20696fd01');
INSERT INTO gateway_audit.records VALUES (-211184562318628, 'unchanged:1', '\xb0a094bcbe85b20696fd01');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xb0a094bcbe85b20696fd01');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'unchanged:1', '\xb0a094bcbe85b20696fd01');
INSERT INTO gateway_audit.records VALUES (-127275114313445, 'unchanged:1', '\xb0a094bcbe85b20696fd01');
INSERT INTO gateway_audit.records VALUES (-48733027171468, 'unchanged:1', '\xb0a094bcbe85b20696fd01');
INSERT INTO gateway_audit.records VALUES (1798895307025222, 'forwarded:1', '\x28b52ffd6501880b8511005261551e504dd801880c6c0bcd1b45dbefb814a189694b7793dde4a0209b59ced30388c476338ddd158d341e7f4b3e9cf8a5e74bbd1aad3d4c85a7a094d08ae36513db5d050493984dd5128db4f9bf842939e7d66e9742362d6f64ea8caf17d1b556e313104203f108125c657c02a3a194743e74c60cb7a08459c72453c54eeb53e26a6490fa518584390a18ef50f050c078050583145c481eff0dc340cde5eced3ebe4793169bcbf338f5ed5a5ed894f94cedfc5eb2f811ce45de7533239dbd685067f9c732f6a7ceb256b3a132c9509e49b7aa64d1138f11dd0eb38eba0f3fb050ee296ed7e2c6a37e8dbe99024c288e9c4039341a07d530606002dab4190f6b01c2b5907279760bc5430321195917478c18693c8137300e0c0d0ce61b080fe723bedc5a72694e5e47c253fbaa65e947a15a413647f3756c278c8b628b3c02b43aab2e6c9628fd2483aa203fc5c6b5bc202fd3b2e7900352209042080056f5d745036de702f1c54975878eeda5182abe01ad1298622770244f98079c232052425ae2e05042e9183a1188d0598f0869d2c83b81277982793f33e18034604108f4880076342023a11d6b27f363a660188220d4320dc3a2859b07623aa80471cc186ec89649b7c5c1b2edb8550ce2806ddc562284a60cc51f943d079294868da1263104c99c22ca4b5ac3c651911ab24cdfdf0feeac816f1f745c33b864b0243cb14a0046b842dc4f31e790c92532622f715f332f7267f598a430a698843982d33bf2ea33448d7b11ee0daa39c8a8cb56da554e6e');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'forwarded:1', '\x8cad9bbcbe85b2068c8a04');
INSERT INTO gateway_audit.records VALUES (-271232602103120, 'forwarded:1', '\x8cad9bbcbe85b2068c8a04');
INSERT INTO gateway_audit.records VALUES (-229817948016751, 'forwarded:1', '\x8cad9bbcbe85b2068c8a04');
INSERT INTO gateway_audit.records VALUES (-202164003034558, 'forwarded:1', '\x8cad9bbcbe85b2068c8a04');
INSERT INTO gateway_audit.records VALUES (-180496357897192, 'forwarded:1', '\x8cad9bbcbe85b2068c8a04');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x8cad9bbcbe85b2068c8a04');
INSERT INTO gateway_audit.records VALUES (-104586341847308, 'forwarded:1', '\x8cad9bbcbe85b2068c8a04');
INSERT INTO gateway_audit.records VALUES (-100843759160369, 'forwarded:1', '\x8cad9bbcbe85b2068c8a04');
INSERT INTO gateway_audit.records VALUES (-28690154573666, 'forwarded:1', '\x8cad9bbcbe85b2068c8a04');
INSERT INTO gateway_audit.records VALUES (-15685682822116, 'forwarded:1', '\x8cad9bbcbe85b2068c8a04');
INSERT INTO gateway_audit.records VALUES (1798895307069619, 'forwarded:1', '\x28b52ffd6501600a851500c2ac7620506bdbc0301d6bf28ae103999288028eb3cf0a2db4b429a98ce2a123b3880e0c000f07d3506028cac1911c0d05653148340b84c5c11170285613cb37124c428f2368f79bb5f876b32a8416397d2c253bffa951d132547e8dce4db19d5acd577d1921bbaa2a919fa4aa8ffd42c9155f9f85e864e371de88f6d3cac3ca8de43692146d59cf2097189f449f9cb11d2ff4c41ab58f43a4db3435d5417ddc55756eae4d8a16325a8e2ebb31df31b6674e39f594a5e1c791ed74105e45a3b094e6bc711e6dd98acdcc3035d4d89c5a7c8df3fb70726ed5d32a515b477d9453d4568eccddf8d41e7cddab9831c4a93f3f9daf7fe385966b66291d7eeb8ff5b7b53447c0fff28ee44858078d2340a54534391884842b645953938369168c1675a202ccf26e5196672c0ac3eac33a2d57891b365285af5a63637ff4c34e2f4b8d36ad2a5697989ff4966be46e0a4fa6466f7de8f8b176de013c1c8aa800369a4681ca80c10a38125a5d445850249144d29eed0371cf50167e41308b01d1f00c04b3503488c47dd3f8d616a251088ee4485098f50e8b4551340a2b4141b305de6035dc33d61fbcd2938c5442cfd1bd6578be1b93dde176aa45e92a79537d13499ba84c580b365113d34bffedb83d3f8bebbda35bab711db4309d47e9d6095020904208009276804b4425663e6a6604fc9b8130c3d43a862ea8f70071355017482b07b14b96015804804571d6bc220d992b0dcd9d4319d23ccb3d004d9b93ecdf019c8b097501e0cb15c977029c7bce86e25ffe0c4c808c346d0a3f55ab107e09a096e63c035e43a024035f669a73cf99d3e60102fc73e5c1248e49577281c099144c3fa636874c6ea9237a4adcb8f1c2a35c5a5420110ce06bc73db410ee31f3813f5dd18de0e0bd0d6cda015572f047b831466619169ec02aee4a4634cba0648d2057a24254b82721f3a01a071975d40a609ed87d');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'forwarded:1', '\xe6e2a0bcbe85b206b8f204');
INSERT INTO gateway_audit.records VALUES (-245040385766689, 'forwarded:1', '\xe6e2a0bcbe85b206b8f204');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'forwarded:1', '\xe6e2a0bcbe85b206b8f204');
INSERT INTO gateway_audit.records VALUES (-174776379893934, 'forwarded:1', '\xe6e2a0bcbe85b206b8f204');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xe6e2a0bcbe85b206b8f204');
INSERT INTO gateway_audit.records VALUES (-146809741237174, 'forwarded:1', '\xe6e2a0bcbe85b206b8f204');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'forwarded:1', '\xe6e2a0bcbe85b206b8f204');
INSERT INTO gateway_audit.records VALUES (-52381530692283, 'forwarded:1', '\xe6e2a0bcbe85b206b8f204');
INSERT INTO gateway_audit.records VALUES (-51065867522785, 'forwarded:1', '\xe6e2a0bcbe85b206b8f204');
INSERT INTO gateway_audit.records VALUES (-49249428388211, 'forwarded:1', '\xe6e2a0bcbe85b206b8f204');
INSERT INTO gateway_audit.records VALUES (-23850930767672, 'forwarded:1', '\xe6e2a0bcbe85b206b8f204');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\xe6e2a0bcbe85b206b8f204');
INSERT INTO gateway_audit.records VALUES (1798895308148726, 'forwarded:1', '\x28b52ffd65017808051100a21f561f6069ea80d82212a6defecfa14a524bd6a03c0464a4cee4a6e4d7bb2e0913c3ff7eb45d1d45875d8b934abdeadb3524354a8c13e9b71236d5f98876ae4367a7f81928f130ee45b648c4e521e29220c6f07b98c8780b627951a119c3bb82c5241a83331ff6c32c0bc48b0a0d111725018d41d1eba7f7d4fb7e745f1d5d662498a27158ae16fb62e7185c6ae1ae66e2a59213eb7c6a3979db3177ae551d5ed7e3abbd875962c23d05511ec2c260d0a965ec9f7a3b117e2d75ad4ee686d2b147bfcf11abe685941ec5907b2fb1d690971221c8f217ecfc87c07c0bbe6b8b0016cc9e3d642346824c020698c1244ac31c86c1140d6370a58e52ddc32c0b447a5ecec501efd9d55d140d92b7484444aba3e7ef638f1e3d89372a4923e129af404910dea5865cffa585b21d62b952ebdc7697bf8cacaeba7a2f4d7a121f4a0fb402acb99a49a5a716ae43c69bdd50cba454e7be6e09e1425a57074920700208062050ea01416a87c6a96cb271cf56ba73d08e43c019085033c429020f52dc0dd4a1c587d37a162b5a62c566f9e262f49147460ce08ec82da2e01f403e18fc212d784219a0e1a667824bf5bf732a99eced34dfb8fe03c4c3954df994e1cd83f9a7b6bda76e663dd8403b1510c9416e84f7c4b51dcee146a501b942c0f4357bce3cfdbb71d0e0fd0fbcf9c6d0ab11b1efec1e6157e1cc7474a7974312d71477a626a1dc65e083296b61b6dcf65946257304b91e15a2cebd0879836a1d64d4412b19852534');
INSERT INTO gateway_audit.records VALUES (-237667078719169, 'forwarded:1', '\xecbfa4bdbe85b206ca9108');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xecbfa4bdbe85b206ca9108');
INSERT INTO gateway_audit.records VALUES (-77086841799606, 'forwarded:1', '\xecbfa4bdbe85b206ca9108');
INSERT INTO gateway_audit.records VALUES (-68641370395927, 'forwarded:1', '\xecbfa4bdbe85b206ca9108');
INSERT INTO gateway_audit.records VALUES (-14984878608041, 'forwarded:1', '\xecbfa4bdbe85b206ca9108');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\xecbfa4bdbe85b206ca9108');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\xecbfa4bdbe85b206ca9108');
INSERT INTO gateway_audit.records VALUES (1798895309365185, 'forwarded:1', '\x28b52ffd450001bc023d0b00f2d53e1e6009ea105da24557b43ffa19c72d0983f21024c7755b64bf59421423710e000dadd242ca2ce6d3fb624bcabfb9b545e4daae92aef44cdf6e6bebcfdb2dad7ecd22bf642d7e2b8cb1a9dc4daa7e97b6444ab594001a3e0199aec49f9e40cce48d991cb01448b9320f3e31929f0caf14acad4167b992240c039fc72cc5f231eb4a92307e323c6326084296a220103c1e7c29ca9a3d28c29c047a040c7851d8e2654d281c5e579289408b57726b8e3986f14e278087f8c82f1c0687e90410f902e45890b1d7592d963629e47f7a5a4bcafc90465f68edab3e8dadc414328d5d1f8756808fee510639ae64fdeeccb5956ced0393f223a8fc6054d25f24002c849bdd22c35339036210a682c97d85b3999af78a616d05e1d0b299f7f5029824f04d33e0258f8007d203b321e05fd9af6e540ae9aa3b78e61a58b00c18b70e6025606db92bbcdc6098ac6613f251133121136b31496673dda81075b927e1ce836a7b9051b7aceee53bfd');
INSERT INTO gateway_audit.records VALUES (-280632731174283, 'forwarded:1', '\x82ffb8bebe85b206cc78');
INSERT INTO gateway_audit.records VALUES (-219601625616541, 'forwarded:1', '\x82ffb8bebe85b206cc78');
INSERT INTO gateway_audit.records VALUES (-200193545812263, 'forwarded:1', '\x82ffb8bebe85b206cc78');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x82ffb8bebe85b206cc78');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\x82ffb8bebe85b206cc78');
INSERT INTO gateway_audit.records VALUES (1798895309983516, 'forwarded:1', '\x28b52ffd4500019e02bd09001211321e6087ea1065ac5ef847637c3532720745090e9908a5b222a204ab2e0913c3840737d2e7a38b7255da5c4ffd5756d69b216cac1d1f25a3d26bc0e4bc524b4f78684acc53b8a5b0b8e76006f1cc935ab0dee21964bf4f27664914dc73b0c25b1a08c52006c1584de10c62f4280032de3be02260602146f5ea62c2203531cb43a0dee6444f9e3c6af5ad83a1e1081a8b0357d69ed372be8edfd0425f89b1d92964aaffba1ca37e6fef3fbf896782546013355131576d9da2be3947436b8f8a2a6372dae80a4ae99903250016849bce22c3189101050853c1e4afc2d94ccd5dc5b0a782f060d94cf67a214a1248a61978924750416a08cd037bf5119a838814d24577f0c835b05e19306d1dc04ac0d87257774f4130b9a209b3338965260c42261660920ce4ba5121ea724fc29d07d5f620a36e5901f6626198');
INSERT INTO gateway_audit.records VALUES (-280632731174283, 'forwarded:1', '\xb8bc84bfbe85b206d6e701');
INSERT INTO gateway_audit.records VALUES (-200193545812263, 'forwarded:1', '\xb8bc84bfbe85b206d6e701');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xb8bc84bfbe85b206d6e701');
INSERT INTO gateway_audit.records VALUES (-94733707225298, 'forwarded:1', '\xb8bc84bfbe85b206d6e701');
INSERT INTO gateway_audit.records VALUES (1798895310682801, 'forwarded:1', '\x28b52ffd6501c11d2d1b0022f387206069db105dc47afd9a9e2f5477cd1a037534613093329332a954a94d479480089a1ad36a8c592c0b4c53b54a1d238e9d0861e451a62ff27e45ddda3ad21076f55fbc3a11f57719366f28418720475fd47225c89db7572c69cd84cecb133aa7a79ce69ac6254c83719c02531c0686708e53bc23c0bc63b0284b23e1b9c6790c77e016085b284c812d090945defd5db88f9872a9522957732fceb59e9537b92fdf6c76c74fcbc92a31fb6be372ba66da55f869f7fd977aaeeca4bb991466feb6be2a6642f5aa13aafc55d89a0b932a37275555ac52152b5f4e9dffa9533dabafbf5acd4d8cb919a070597de691180cb338068b72d869d8698ec1605e731ab6709e7298e61c1a87a0bcc3b03084c330ef1ca778476190c03414ef34d7348c711aa638c729080ec4b1300d738de370249ab2600a8b82b80c865914344fa6dc6b7351a20e41f8bf481551a8b1569d8e97b937d576af67df34d1e50c658208728a8b9a36825892142c4fc5ffde2ba92e1a2ccc22e03145e2ca99ed10a5ab19e3da45885b47c97e1153aad16bd29863046848461c6f714da2718f01390ecc2b2936e26810120bf698771cd4ea9488a34148b8c780245ed3500a8ec3a130585bdc713832650062bca740cc80013b1cab3515212860228ee629aab517910913a6a5f9982269b88306b3e089b45f66ced5d137c590335ed4eb164232ff93b9f52a7d9d132a8423422581224a440bf33fb740bd11851ad28e5ee1a282d604b12fe3c61f7720a0020800000aa90357d69e0196551a91150fa8c90d139d0d104f70c0b3709c40fa9e0f151f3a8b398b39376f614ebde94cd48e6309b25cb8d57202125a7980369a53869a167716cc5bb67aa4a9b6131bc0ae4c56468df534dbb3c8bc6554434f8b3d0b2d99f74cb5cc527da7b6c9cc54e3dc520aed09c91466a8866a39d576169b77dc221538a7f8e4d4b45c8ba7b2c9c72c519623c5b7291311672d1253878c1ed8c0d351078c50dc0112174461f608702c7ab085264f0bbd8153cac45d131850030a48f392c544d003ae800f7298ba03fbc1452b4dbbf63032c1f43d1f5afc6867b0816ea4cd80860c7820539d3cb63a1b6b0efbb0a9133ecccde6ede83ac90803fb1460c52b14fefeda0e4392a0500f0ee9c0793f209a38804b8018b99bbb4e41582e68c3ec98d8651b74ec059798815a1d159e8a7b0d6a1e54d341469db002112d82c0');
INSERT INTO gateway_audit.records VALUES (-280632731174283, 'forwarded:1', '\xe2ead9bfbe85b20688fb0b');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xe2ead9bfbe85b20688fb0b');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xe2ead9bfbe85b20688fb0b');
INSERT INTO gateway_audit.records VALUES (-94733707225298, 'forwarded:1', '\xe2ead9bfbe85b20688fb0b');
INSERT INTO gateway_audit.records VALUES (-85795534261350, 'forwarded:1', '\xe2ead9bfbe85b20688fb0b');
INSERT INTO gateway_audit.records VALUES (-81212233550651, 'forwarded:1', '\xe2ead9bfbe85b20688fb0b');
INSERT INTO gateway_audit.records VALUES (-2918790802253, 'forwarded:1', '\xe2ead9bfbe85b20688fb0b');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\xe2ead9bfbe85b20688fb0b');
INSERT INTO gateway_audit.records VALUES (1798895308754952, 'forwarded:1', '\x28b52ffd450001ce02bd0a00a2d3391f5067ec205487f9d757c5ff60649729161111b619d9cd8d2ce2988a2a64041383c5626ab5b49dfe112222fdf1845340fe1162b29a137764b94c73fe5e7bea16e3d4a5d8caaea2328c72310f0e164ef0bc82a4ff33343f7df9e9446438a5a03ff85ca6bf0222a393a31353d0342c85f7ce23a3391daba06958fc1570f9f9340c32508378f2e0c8407b2ca2887f823a0002cf408df1b21a0ad2378a316b658f74a4a3f1228f27e6e13d3ef0380946ba7dbc58eb6d8dec505392b43243a5f231c5d697dad59ae3d50ec78a4b8ada004eba499b632d616cadda638ded8932d0b5b2985a77318ba5e325003b849be622435839039e1026421633e0221a162e64be2b2c70dc15e456cb16ec17d6cae4387dc923a0203504fc29fcd54d4b21bd7507e75c03179601e9d601ac04b82d778b77620fe316372197a7b36ae205a53443261660920ce4ba5121ea724fc29d07d5f620a36e59013dc3617b');
INSERT INTO gateway_audit.records VALUES (-237667078719169, 'forwarded:1', '\x90c0eebdbe85b206b620');
INSERT INTO gateway_audit.records VALUES (-219601625616541, 'forwarded:1', '\x90c0eebdbe85b206b620');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x90c0eebdbe85b206b620');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\x90c0eebdbe85b206b620');
INSERT INTO gateway_audit.records VALUES (1798895341249236, 'forwarded:1', '\x28b52ffd4500017d018d0a0002d541243069ca006080da1861d0a5d5fe5cb785f0b8152f4d8607c792227599d68fe9414112a502000dcf61545c2e6c4baf1bfdfb7119429508d99d374326744717a6a3e6f7e3365b538c0586302c3d431874f0d0a6bd9f96150b8b54773717a6a3864e87de22478dd2459abcc818048304c100d30814240e1a054442824128d6bf5e010f5dfb38f629a9b1a8bcaa0ce995f35eda566bfdb3d73235d63bec62ad7f365b9894b57d8a21ecf74353941d89d1bc96f2a49f8ad3a75ca07bee39eaf0806d86a42a63ea19a85c7994d13fb9f54dd86e7295066195ad4ec5dbc458d68b6f52bd2a34a1d3bdb8d4b744c8f86bf0350adf73454afb70c5cd797f5b7d55360ca9d3ea57ac44eb0417008a8cf19d030017825a66f01762600c72f8f61b3cbf27824680f6e5ce996f872c77a8a1adfce10401e0115d9526a48826624e2663c875a342d4e59e843b0faaed4146ddb2021285103f');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xa88beddcbe85b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xa88beddcbe85b20600');
INSERT INTO gateway_audit.records VALUES (-85795534261350, 'forwarded:1', '\xa88beddcbe85b20600');
INSERT INTO gateway_audit.records VALUES (1798895341297220, 'forwarded:1', '\x28b52ffd65016f06ad0c004219441f504bdb0130318c0c1c229ecc464d0c9808ab0696ec36bb29e187d9cc2482308945d94fc53e107157c15158355273bcfad556e9b16fb4866b943166c2c3d3bf3e633c41454c558d4e629ed21babae2de73584f2dbe0321c8e22589642a0581ca8b524e3d45a8bb3e49ae77d7d758e5ec2699d1b43d36e06dd5a621c59e2f5f77f4ff4cde3f4f3cfb8771ac59dd428aa21a2b7fe644dad9e6d52b9546a8007030f4498b258185842a0e004186b2d8981180b2741310218b939314d81e1f70ed43c440cc5e2403979113ceeb8a3131189502c4b2d8965212c8986b3066d9ff7d664cbe8b63cad25fd656f90d944cdfafddb9d071ef287280ee4199eb5ab3a9e7ccb24cafc979b2a5ecb3b6889ab7d741e302090420840981d24e38d8a81d9964ae490ab631ed96826387dcf9c36afab957bdf19f89a79d0714250ed78240621741ba38a082c29c3f0e7a40124a5616ea84df81bbf9b7b839b6360cf8d88ced95a3098739d502580259c4eea5c09b3c9842919668860ba90c30564555aa4888698931d43ae4485a8b82761f3a0da838cba6a05af4c39b5');
INSERT INTO gateway_audit.records VALUES (-263372696989592, 'forwarded:1', '\x88f9f2dcbe85b206e4a302');
INSERT INTO gateway_audit.records VALUES (-240351456494565, 'forwarded:1', '\x88f9f2dcbe85b206e4a302');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'forwarded:1', '\x88f9f2dcbe85b206e4a302');
INSERT INTO gateway_audit.records VALUES (-194691435965692, 'forwarded:1', '\x88f9f2dcbe85b206e4a302');
INSERT INTO gateway_audit.records VALUES (-181535890028007, 'forwarded:1', '\x88f9f2dcbe85b206e4a302');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x88f9f2dcbe85b206e4a302');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\x88f9f2dcbe85b206e4a302');
INSERT INTO gateway_audit.records VALUES (1798895342300292, 'unchanged:1', '\x28b52ffd450001e700150600328b211d7009da001c8189f95ac0d6845aca5f5578eb2222bb4226aeddfffd3201000b01bc89690609488e1ce1e42c04130fafac57f4dde7812b13cdd3886c884470208a1d1cabe083b08e835ac9a0d65205eb50508d7a659bd7b8252391a932c6ae3c599aebdc7bafeefb49f2ceef1414c8333ce3dcb77143ba5ed9bedb12328ca1028d3d8b5568351300e77bf0f0e5d47b07772fb6e73504f0cbc208923751dd350342d25dd738e076e98aba5c5c5d39e7ba5121ea722fc2f506d5f620a36e59017b8af212');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\x88b2edddbe85b20600');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'unchanged:1', '\x88b2edddbe85b20600');
INSERT INTO gateway_audit.records VALUES (-184923184017195, 'unchanged:1', '\x88b2edddbe85b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\x88b2edddbe85b20600');
INSERT INTO gateway_audit.records VALUES (1798895343316706, 'unchanged:1', '\x28b52ffd450001e7000d0600424b211c7009da011c81c97a43c5ec44cc1608c02123dbec66394ae4ff5def058605002e78580609478c18613c46e27a76bebc96ebddce02be4c164ddfb11287e040641d1cc96083908ec3a733f0297d413a14be6f2d4b73415e076151fbaa65e9a750adb1986feaa6b22549336e262f00adce8a0d3b5fb114c6a35a745d8e470bd16fe19f35f43b1300e77bf0f0e5d47b07772fb6e73504f0cbc208923751dd350342d25dd738e076e98aba5c5c5d39e7ba5121ea724fc29d07d5f620a36e5901d783d3c6');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\xc4bbe9debe85b20600');
INSERT INTO gateway_audit.records VALUES (-239361334752846, 'unchanged:1', '\xc4bbe9debe85b20600');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'unchanged:1', '\xc4bbe9debe85b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xc4bbe9debe85b20600');
INSERT INTO gateway_audit.records VALUES (1798895344348749, 'renewal:1', '\x28b52ffd45000110016d0600828b211c70b16d005c1837ff86d8929696afab7ad64499c85344f3c5fbff4d1c828141b3a6de21200b162cad7cb8b0ea3119bb77ff35e81cd4c8bd997d62150088bd0349d47151b693124386c10e6425cc9020026a21b56852e1f3be9bae15ffd43a7a4d2db29b3ddacba8df722c10169b04c54bbc4e4719e357a7a6b70ca77bf78f5df39a51d5bc11180010c4c115084e0f88c106041bfe9a0002c345358c407e79157802c71ddf19ebe605cf4b0b78f53ab5f161d710eb32b0420890eb4685a8cb3d09771e54db838cba6505fb2ccd48');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'renewal:1', '\x9ab9e7dfbe85b20600');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'renewal:1', '\x9ab9e7dfbe85b20600');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'renewal:1', '\x9ab9e7dfbe85b20600');
INSERT INTO gateway_audit.records VALUES (-30375055025083, 'renewal:1', '\x9ab9e7dfbe85b20600');
INSERT INTO gateway_audit.records VALUES (1798895344362361, 'unchanged:1', '\x28b52ffd450001a702cd0900b2d2331e6069d301a051dffefb3a353a21442b8f87a0836637d9cd3a8243002e3918ec6cac2e14ca0141e250a058104241e1c4512dff9227097a044108e598f3266dcf985e6966526d58cb1cc74a260de9e6f136f362ef77329fb758c8ee75c76899645eeb895d970116029af1b01012ce30c38c46f5348ecfeeb7d772dffd7be0b78dc5c3ef5a0de79030642194c5f4b15894045a0e829605192c8a02f25b4bf6e6f4751226b548b52cff14aa39b27def9b63a6a176bc1d7902687556dd06f72cd224f9ac4df685a65a7f99ca903f8b98052300112f533d8b153289abb3e8349b3c01c4675a1c814078c021d92fcbc290646120821c00439da24fadf00ca179e9db79f33d38f872dabd83b9179bf31a02f8656104c89b68ee9ac120e98e6b1c60bb743d5d2eaaae9c6bdda8f074b9d7e0ce836a7b9051b7ac72d9cbb3');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\xf28de9dfbe85b20690b803');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'unchanged:1', '\xf28de9dfbe85b20690b803');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xf28de9dfbe85b20690b803');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'unchanged:1', '\xf28de9dfbe85b20690b803');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'unchanged:1', '\xf28de9dfbe85b20690b803');
INSERT INTO gateway_audit.records VALUES (-72901129986635, 'unchanged:1', '\xf28de9dfbe85b20690b803');
INSERT INTO gateway_audit.records VALUES (-6240794021781, 'unchanged:1', '\xf28de9dfbe85b20690b803');
INSERT INTO gateway_audit.records VALUES (1798895344353899, 'ownership:1', '\x28b52ffd65011303bd0700a2ce271b7087613c601fea081d49fd8aa3af96bc246defe46a0a245481ba06bc86f7dfb94cf92f540bbeee6ba80d1aca2c4e27dba0e2e6142c064808d03c3b2a3830a28822f4f48eb89565a922fe58789735d54c5f38030605a40392b4d97b21dbb1c6185c14c6013989419020087db8b18a75dde88886b4f3d4678f8ec6325e7035f39b88c4cbc0654013b8222bd2ea2a9d67de3dba724bbf3b1ddd83b88ed5a2061e00017300f2020441409c01fc99175b3890008c0c030a524ed0bc0aa2f312c4c119084e1388c108049bfe1a010caa6104f4cbab804bf9ce77b724885eba125e0e64d7c8e2ba6821ea724fc29d07d5f620a36e5901aea771b5');
INSERT INTO gateway_audit.records VALUES (-256858916059368, 'ownership:1', '\xd689e8dfbe85b206b4c801');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xd689e8dfbe85b206b4c801');
INSERT INTO gateway_audit.records VALUES (-163978102073389, 'ownership:1', '\xd689e8dfbe85b206b4c801');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'ownership:1', '\xd689e8dfbe85b206b4c801');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'ownership:1', '\xd689e8dfbe85b206b4c801');
INSERT INTO gateway_audit.segments VALUES ('forwarded:1', 1798895305402061, 1798895341297220, 17391);
INSERT INTO gateway_audit.segments VALUES ('renewal:1', 1798895344348749, 1798895344348749, 782);
INSERT INTO gateway_audit.segments VALUES ('unchanged:1', 1798895305782270, 1798895344362361, 7048);
INSERT INTO gateway_audit.segments VALUES ('ownership:1', 1798895305744289, 1798895344353899, 5951);
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 13:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 3, 0, 1, 0, 0, 0, 'address', '127.0.0.1');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 13:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 0, 0, 0, 'key', 'oauth-client');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 13:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 13:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 2, 0, 0, 7, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 13:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 14, 1, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 13:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 13:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 13:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 2, 1, 1, 9, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 13:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 0, 0, 0, 11, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-02 00:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-02 00:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 2, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-02 00:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 14, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-02 00:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-02 00:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-02 00:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 5, 1, 2, 9, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-02 00:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 11, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-02 13:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-02 13:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 2, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-02 13:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 14, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-02 13:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-02 13:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-02 13:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 5, 1, 2, 9, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-02 13:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 11, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 2, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 14, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 5, 1, 2, 9, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 11, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_periods VALUES ('month', '2027-01-01 00:00:00+00', 32, 3, 4, 28, 1, 1680, 14);
INSERT INTO gateway_audit.usage_periods VALUES ('day', '2027-01-02 00:00:00+00', 32, 3, 4, 28, 1, 1680, 14);
INSERT INTO gateway_audit.usage_periods VALUES ('hour', '2027-01-02 13:00:00+00', 32, 3, 4, 28, 1, 3669, 14);
INSERT INTO gateway_audit.usage_writers VALUES ('YMDS3ZDZLMNQX6I6XXNVY6P7OD', 14, '2027-01-02 13:09:09.282231+00');
INSERT INTO gateway_locks.additions VALUES ('days', 1, '2027-01-02 13:08:23.858559+00');
INSERT INTO gateway_locks.additions VALUES ('lines', 1, '2027-01-02 13:08:23.858559+00');
INSERT INTO gateway_locks.additions VALUES ('windows', 1, '2027-01-02 13:08:23.858559+00');
INSERT INTO gateway_locks.days VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2027-01-02 00:00:00+00', 1);
INSERT INTO gateway_locks.days VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2027-01-02 00:00:00+00', 3);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'KKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKK', '895ec9a6-a44c-4270-b111-0753188ab59f', 1798895305741302, '2027-01-02 14:08:25.741+00', '2027-01-02 13:08:25.741+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'migration', '0dfc3325-34e9-4c42-b10a-626952eac257', 1798895305747925, '2027-04-02 13:08:25.747+00', '2027-01-02 13:08:25.747+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('7b245b59-e93c-4c8e-8164-c3789a74b54a', 'report:7', 'ff1506b2-00ad-4c30-8cd3-a3107836d985', 1798895305769171, '2027-01-02 13:18:25.769+00', '2027-01-02 13:08:25.769+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'nightly.done', 'f200365b-7fba-4065-ad39-32191a32eeb1', 1798895305801013, '2027-01-03 01:08:25.801+00', '2027-01-02 13:08:25.801+00', 'worker at 127.0.0.1 (started 2027-01-02T13:08:25.795Z)', false);
INSERT INTO gateway_locks.leases VALUES ('bdb84dd6-2968-4811-9b5b-1608b5e23432', 'sync:sk-lockgw_qXKS7ozvWoTp5w2C2uso5fp8BkaIHHZA1frmR5', '9467ae57-b7df-4a1a-b39e-78dcb23e676d', 1798895305885925, '2027-01-02 13:18:25.885+00', '2027-01-02 13:08:25.885+00', 'worker sk-lockgw_qXKS7ozvWoTp5w2C2uso5fp8BkaIHHZA1frmR5', false);
INSERT INTO gateway_locks.leases VALUES ('354e03cf-28dc-46c7-b334-140c1503c9dc', 'cleanup', 'e9e2c402-62c1-4edd-87dd-330d02602ba6', 1798895305844908, '2027-01-02 14:08:25.844+00', '2027-01-02 13:08:25.844+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'report:7', '65ccd071-de53-40f8-9922-16f26d0afa86', 1798895305759101, '2027-01-02 13:18:25.759+00', '2027-01-02 13:08:25.759+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.lines VALUES ('354e03cf-28dc-46c7-b334-140c1503c9dc', 'cleanup', '\x01000001b6a650ea427a2d68408ce000000000003563643566343936333031626165396303427a2d68408ce00043199057cecbdea8b6a650ea0000', '2027-01-02 13:09:31.958+00');
INSERT INTO gateway_locks.lines VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'report:7', '\x01000001b6a650ea427a2d685237d000000000036132666265336564313330376536616400427a2d68565ce00043199057d739da5cb6a650ea00003663353133323730616661323737623700427a2d68569ba00043199057d777114cb6a650ea00006364623931333830386566343732613500427a2d6856daf00043199057d7b4efacb6a650ea0000', '2027-01-02 13:11:03.319+00');
INSERT INTO gateway_locks.migrations VALUES (1, '2027-01-02 13:08:23.858559+00');
INSERT INTO gateway_locks.projects VALUES ('bdb84dd6-2968-4811-9b5b-1608b5e23432', 1798895305908393, 1, '2027-01-02 13:09:38.46502+00', '2027-01-02 13:09:00+00', 0, 0, '2027-01-02 13:08:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('354e03cf-28dc-46c7-b334-140c1503c9dc', 1798895344337706, 1, '2027-01-02 13:09:38.466062+00', '2027-01-02 13:09:00+00', 4, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 1798895305801013, 4, '2027-01-02 13:09:38.466062+00', '2027-01-02 13:09:00+00', 6, 0, '2027-01-02 13:08:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('7b245b59-e93c-4c8e-8164-c3789a74b54a', 1798895305769171, 1, '2027-01-02 13:08:24.781327+00', '2027-01-02 13:08:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('0101c216-d541-4b79-a3d4-397e6053b7d6', 0, 0, '2027-01-02 13:09:00.286313+00', '1970-01-01 00:00:00+00', 0, 0, '2027-01-02 13:09:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff0215', 1798895374179865, 0, '2027-01-02 13:09:33.183571+00', '2027-01-02 13:09:00+00', 8, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.windows VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 3600, 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2027-01-02 14:00:00+00', 1);
INSERT INTO gateway_locks.windows VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 3600, 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2027-01-02 14:00:00+00', 3);
INSERT INTO gateway_locks.windows VALUES ('0101c216-d541-4b79-a3d4-397e6053b7d6', 43200, '30bb5746-c783-a528-e3cc-7d45af494d06', '2027-01-03 00:00:00+00', 2);
INSERT INTO gateway_locks.windows VALUES ('0101c216-d541-4b79-a3d4-397e6053b7d6', 3600, '00000000-0000-0000-0000-000000000000', '2027-01-02 14:00:00+00', 4);
INSERT INTO gateway_registry.changes VALUES (1, '5bf90267-0e18-4e70-9d22-5fbf2cf71cbf', '2027-01-02 13:08:25.301+00', 'b2fc3649-c306-4516-9bdd-5a866b145988', 'signup', '2de9be05-c533-4678-8886-3e4e089ab79c', '', '{"billing_day":17,"burst":20,"concurrent_requests":5,"credits_per_minute":1000,"locks_per_minute":2400,"name":"acme","plan":"pro","requests_per_day":1000000000000,"requests_per_hour":9000,"requests_per_minute":600,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (2, '58cdde8f-f451-43ee-9207-90f83fdb1874', '2027-01-02 13:08:25.411+00', 'b94f8215-1816-49cb-b93b-a478979c4f6f', 'signup', '2de9be05-c533-4678-8886-3e4e089ab79c', 'key_799fdd3a5a5d243e', '{"sha256":"799fdd3a5a5d243ef5135da166a8404a478292eb4ef60cd7f7a356e549ccf043","label":"server","last_four":"****","role":"service_role","permissions":["orders","locks.manage"]}');
INSERT INTO gateway_registry.changes VALUES (3, '921347fe-f49d-4b1c-be65-e6618a2e54b5', '2027-01-02 13:08:25.43+00', '42dc0590-6743-4f0f-a2af-441327c5c547', 'signup', '2de9be05-c533-4678-8886-3e4e089ab79c', 'key_b10c0c8410858a7f', '{"sha256":"b10c0c8410858a7fa5b5f989c3ff1a81a23b05b22b3cabbae5343adfa88cbe3f","last_four":"tP0H","role":"anon","expires_at":"2112-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (4, 'f56353d4-5a2a-400e-b558-3d36f606293b', '2027-01-02 13:08:25.445+00', 'f3c5b204-4788-4783-a4e6-9bddc8d08e34', 'signup', '2de9be05-c533-4678-8886-3e4e089ab79c', 'key_68a3642277eaa2c0', '{"sha256":"68a3642277eaa2c0a8a2bf471fe1add562661a06faa6562cf6c36f094016ca9e","label":"leaked","last_four":"rmR5","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (5, 'dd2b6111-7b36-4441-8e63-d06123e21a04', '2027-01-02 13:08:25.464+00', 'b1148fff-b4c9-400a-b7ca-7a4904d52c11', 'signup', '2de9be05-c533-4678-8886-3e4e089ab79c', 'key_68a3642277eaa2c0', '{"sha256":"68a3642277eaa2c0a8a2bf471fe1add562661a06faa6562cf6c36f094016ca9e","label":"leaked","last_four":"rmR5","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (6, 'fae960e3-0a6a-4ec0-9e44-21e8e1fc33c7', '2027-01-02 13:08:25.489+00', 'c3cf22d3-96e1-48a7-9469-2b3e20678087', 'signup', '2de9be05-c533-4678-8886-3e4e089ab79c', 'key_3357ca1caa55681d', '{"sha256":"3357ca1caa55681d1ba8070ac8f7722d4281c925407d67460dcb7514ed4ce5c1","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (7, '65e5a665-a3ec-4ab1-9324-242d3581b591', '2027-01-02 13:08:25.501+00', '1912d6c2-d7b6-47e5-8d54-41ad0380be14', 'signup', '2de9be05-c533-4678-8886-3e4e089ab79c', 'key_3357ca1caa55681d', '{"sha256":"3357ca1caa55681d1ba8070ac8f7722d4281c925407d67460dcb7514ed4ce5c1","last_four":"****","role":"service_role","expires_at":"2020-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (8, 'd458f311-03ac-47d4-8284-1e4022ecbd0f', '2027-01-02 13:08:25.515+00', 'b54b1bf1-b68d-4722-be87-7335f078d29d', 'signup', '2de9be05-c533-4678-8886-3e4e089ab79c', 'deploy-1', '{"revoked":true,"signed":true}');
INSERT INTO gateway_registry.changes VALUES (9, 'ebd5635f-cb96-4f21-a3f5-8ded91616d28', '2027-01-02 13:08:25.529+00', 'fa557b97-ace5-4a7d-acbf-24ac7e98e7f5', 'signup', '6b61cd0d-c93f-4f0d-a944-4b076be07f3b', '', '{"name":"gone","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (10, 'ebc60ff7-1938-4e96-84c2-3e6bf2cd5ca4', '2027-01-02 13:08:25.555+00', 'f9473210-624d-46e8-9de0-45e06e483902', 'signup', '6b61cd0d-c93f-4f0d-a944-4b076be07f3b', 'key_f05cefe0062496ed', '{"sha256":"f05cefe0062496ed25c95d2ecb244402408a76a2a0f00bd0ccc57b3a940c0daf","last_four":"u3uv","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (11, '979182d1-57a8-4b6d-a7ce-8fa797cb36da', '2027-01-02 13:08:25.577+00', '6500f0ad-c024-4f60-944b-56e3850c7b7f', 'signup', '6b61cd0d-c93f-4f0d-a944-4b076be07f3b', '', '{"name":"gone","plan":"free","removed":true,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (12, 'e42dce59-2c5f-4eb3-9c86-174270a0a5d3', '2027-01-02 13:08:25.577+00', '6500f0ad-c024-4f60-944b-56e3850c7b7f', 'signup', '6b61cd0d-c93f-4f0d-a944-4b076be07f3b', 'key_f05cefe0062496ed', '{"sha256":"f05cefe0062496ed25c95d2ecb244402408a76a2a0f00bd0ccc57b3a940c0daf","last_four":"u3uv","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (13, 'ce80ca16-e191-4ffc-902c-11f3ac815dc4', '2027-01-02 13:08:25.591+00', 'a847051f-07ea-4fb4-bbea-1c3f11a6d5b2', 'signup', '4448ddf8-10d8-4c60-bfe0-d2a8242f31b5', '', '{"name":"unpaid","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (14, '9d9c2bd3-76ca-4425-b0ba-5e572c4dd3e8', '2027-01-02 13:08:25.61+00', '569ae6e5-2074-43cb-8abe-ca13dc95867e', 'signup', '4448ddf8-10d8-4c60-bfe0-d2a8242f31b5', 'key_31703f45e70f87e4', '{"sha256":"31703f45e70f87e4d6643e9600d940b509511805181faa46c7bc117945dd133d","last_four":"3hyf","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (15, '81688a1a-04a5-4f78-b211-b88a4dacbc0e', '2027-01-02 13:08:25.626+00', '8af7815b-e342-4bd9-98da-328e544f21f2', 'signup', '4448ddf8-10d8-4c60-bfe0-d2a8242f31b5', '', '{"name":"unpaid","plan":"free","suspended":"fully"}');
INSERT INTO gateway_registry.migrations VALUES (1, '2027-01-02 13:08:24.19046+00');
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
