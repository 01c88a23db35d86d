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
INSERT INTO gateway_audit.additions VALUES ('history', 1, '2027-01-02 03:52:40.853667+00');
INSERT INTO gateway_audit.additions VALUES ('history', 2, '2027-01-02 03:52:40.853667+00');
INSERT INTO gateway_audit.additions VALUES ('lists', 1, '2027-01-02 03:52:40.853667+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 1, '2027-01-02 03:52:40.853667+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 2, '2027-01-02 03:52:40.853667+00');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'store', 'origin', '{"began":"2027-01-02T03:52:41.037463503Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '0101c216-d541-4b79-a3d4-397e6053b7d6', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T03:52:42.608Z","last_used":"2027-01-02T03:52:42.711Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T03:52:41.471Z","last_used":"2027-01-02T03:52:42.522Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '5e1636ad-3b22-4990-be2c-4147652a18df', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T03:52:43.759Z","last_used":"2027-01-02T03:52:44.406Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '8f40b9e7-6ef8-4e01-92cc-5a9e25eecd72', 'signup-1', '{"role":"service_role","permissions":["registry.manage"],"first_used":"2027-01-02T03:52:41.239Z","last_used":"2027-01-02T03:52:41.425Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T03:52:41.542Z","last_used":"2027-01-02T03:52:42.24Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T03:52:41.557Z","last_used":"2027-01-02T03:52:42.248Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '90628042-d930-44e5-b2fd-9f678630518e', 'leaked', '{"role":"service_role","permissions":["*"],"revoked":true,"first_used":"2027-01-02T03:52:42.52Z","last_used":"2027-01-02T03:52:42.52Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'oauth-client', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T03:52:42.564Z","last_used":"2027-01-02T03:52:42.564Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '90628042-d930-44e5-b2fd-9f678630518e', 'website', '{"role":"anon","first_used":"2027-01-02T03:52:42.247Z","last_used":"2027-01-02T03:52:42.416Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T03:52:45.008Z","last_used":"2027-01-02T03:52:45.611Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '90628042-d930-44e5-b2fd-9f678630518e', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T03:52:41.447Z","last_used":"2027-01-02T03:52:42.519Z"}');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'gateway', 'PL3F3BXNX5AWPNQIQUFQBY26B5', '{"gateway":"vm-14922","reported":"2027-01-02T03:53:40.841974901Z","written":"2027-01-02T03:53:40.841524263Z"}');
INSERT INTO gateway_audit.lists VALUES ('registry_receipts', 'all', 'receipts', '{"receipts":[{"number":15,"stamp":"cc596979-6875-4dae-ad93-e360767a19cc","time":"2027-01-02T03:52:41.405Z"}]}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'cleanup', '{"first_attempt":"2027-01-02T03:52:41.551Z","overdue_seconds":604800,"overdue_set":"2027-01-02T03:52:41.551Z","start":{"started_at":"2027-01-02T03:52:41.551Z","worker":"cron-3 pid 4711","owner":"fe77eb138cf8876e","expires_at":"2027-01-02T04:52:41.551Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 'export:sk-lockgw_cOOkddHHisYlnyXPqPh0s0fdOiSLGNGX2OzkiD', '{"first_attempt":"2027-01-02T03:52:41.591Z","overdue_seconds":129600,"overdue_set":"2027-01-02T03:52:41.6Z","last_failure":{"worker":"worker sk-lockgw_cOOkddHHisYlnyXPqPh0s0fdOiSLGNGX2OzkiD","started_at":"2027-01-02T03:52:41.591Z","ended_at":"2027-01-02T03:52:41.6Z","reason":"rejected sk-[token]","duration_seconds":0.009},"start":{"started_at":"2027-01-02T03:52:41.591Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '90628042-d930-44e5-b2fd-9f678630518e', 'nightly', '{"first_attempt":"2027-01-02T03:52:41.478Z","overdue_seconds":129600,"overdue_set":"2027-01-02T03:52:41.533Z","last_success":{"worker":"cron-3 pid 4711","started_at":"2027-01-02T03:52:41.478Z","ended_at":"2027-01-02T03:52:41.533Z","duration_seconds":0.055},"period_seconds":43200,"start":{"started_at":"2027-01-02T03:52:41.478Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'backup', '{"first_attempt":"2027-01-02T03:52:41.542Z","overdue_seconds":129600,"overdue_set":"2027-01-02T03:52:41.549Z","last_failure":{"worker":"cron-3 pid 4711","started_at":"2027-01-02T03:52:41.542Z","ended_at":"2027-01-02T03:52:41.549Z","reason":"exit code 1","duration_seconds":0.007},"start":{"started_at":"2027-01-02T03:52:41.542Z"}}');
INSERT INTO gateway_audit.lists VALUES ('admitted', 'all', 'credentials', '[{"project_id":"7b245b59-e93c-4c8e-8164-c3789a74b54a","hash":"1403434866262040161","used":1798861960},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"4151771947296888325","used":1798861960,"public":true},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"5051212397707258505","used":1798861960},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"8658526705492521831","used":1798861960},{"project_id":"0101c216-d541-4b79-a3d4-397e6053b7d6","hash":"11835638482463810407","used":1798861960},{"project_id":"5e1636ad-3b22-4990-be2c-4147652a18df","hash":"13191475424119394215","used":1798861960},{"project_id":"ea19911b-7e46-45a8-a3d9-828ea549db18","hash":"13894187198621526306","used":1798861960},{"project_id":"bdb84dd6-2968-4811-9b5b-1608b5e23432","hash":"17738949033016651812","used":1798861960},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"18078706746235366496","used":1798861960}]');
INSERT INTO gateway_audit.lists VALUES ('gateways', 'all', 'DM22FN4RS5NPAXMRQRR35674JX', '{"name":"vm-14922","version":"0.19.0-dev.g10d34ef","policy_version":"4e1ea2ab6936","warnings":["requests were billed an estimate in the last five minutes, on /chat (lowered_number): a stream reported a number and later a lower one, and the higher one was billed; have the API send only true totals, or sell another endpoint","requests were billed an estimate in the last five minutes, on /answer (no_number): a response had no whole number in its cost field; check the route''s cost_field, and have the API send its usage in every response, uncompressed. An OpenAI-style chat stream needs stream_options.include_usage","a key with a scope but no list of permissions was used in the last 15 minutes: OAuth''s scope claims (scope, scp) don''t limit a service-role key, so it has all permissions; add permissions to its claims or, if its issuer is in the policy, to that issuer''s rule. The service log has its project and id","policy.yaml:17: name: the value from this \u003c\u003c is ignored because the \u003c\u003c on line 17 comes first, although most YAML tools use the last; replace the \u003c\u003c keys with one list that starts with the anchor that should win, as in \u003c\u003c: [*strict, *base]"],"problem_count":0,"failing_instances":[],"failing_issuers":[],"problems":[],"secret_fingerprints":["1340c732"],"policy_loaded_at":"2027-01-02T03:52:40.672Z","revocations_digest":"e915041cdf55","signing_keys_digest":"03722c05b533","registry_change":15,"open_streams":1,"started_at":"2027-01-02T03:52:40.96Z","reported_at":"2027-01-02T03:53:46.961Z","uptime_seconds":66,"silent":false,"has_usage_heartbeat":true}');
INSERT INTO gateway_audit.migrations VALUES (1, '2027-01-02 03:52:40.853667+00');
INSERT INTO gateway_audit.notes VALUES ('inherited', '32');
INSERT INTO gateway_audit.notes VALUES ('unindexed', '1798861960967863');
INSERT INTO gateway_audit.notes VALUES ('gateway:Y2U7BYCEZIC6MSXI4N3RCN7AB6:ids', '81 1798862019591148 1798862040570797 vm-14922');
INSERT INTO gateway_audit.records VALUES (1798861961339489, 'forwarded:1', '\x28b52ffd6501a509ed0d004261541e500fe8bc698f9477d427429055faded4c7a216ae24bb29bdba730415aa029c8620ebbb757abbc794880d0816066e31571bb3eddc51ba1e4d65884f751fadb73785d0675e41cd8bb876ae3b5f7aea66fd7e84be10f72973492bd5b50c253e9cbc8a98a1a4bd4931ddde6fbf068c876838161c078e02cd55e4b534af77186dfaa4d5264b9d3fade7b632946b68cbc5116be5e44d57bf6349a73468658cbcdc52eb50b19c932fc7fdd6905234db56cb7f5e395a380d151f2e754aa255d4649dad6d39e36e48b907c643341410ce7c3119d33b65c2c9cb95a163ca7c6a99962d4c7c6927013202105daf222e0e31c490466e4710cf99b11c474927969f3f558e6b25bca4cc13f35daef16830246050543c1e1c9ee26ac242c2e1e1819dd0ffe2bbd94208bdce5eab24cfd5efc7342989eb7b9e889c0ae00aa42da0d559b562e2260ba34e4a5dc1536959cb914185d9fd872c2820206320ca0e991ac58518a364913a2c3e94743c75487c211120772679b021245a14a943f1a1a4e5284e360f02493a9ee2dc3c2c95416e9d1f9ee1881c66a40c6b5edf9dd7fbe0747305b7ee1a10cf9320f94a2284c3cce678b0469ca8724f42e741350f32eab415800d2227');
INSERT INTO gateway_audit.records VALUES (-232187395597933, 'forwarded:1', '\xc289a583c683b206d4b809');
INSERT INTO gateway_audit.records VALUES (-203533688062010, 'forwarded:1', '\xc289a583c683b206d4b809');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xc289a583c683b206d4b809');
INSERT INTO gateway_audit.records VALUES (-171182472123112, 'forwarded:1', '\xc289a583c683b206d4b809');
INSERT INTO gateway_audit.records VALUES (-106007635849604, 'forwarded:1', '\xc289a583c683b206d4b809');
INSERT INTO gateway_audit.records VALUES (-102918402201605, 'forwarded:1', '\xc289a583c683b206d4b809');
INSERT INTO gateway_audit.records VALUES (-41516410506660, 'forwarded:1', '\xc289a583c683b206d4b809');
INSERT INTO gateway_audit.records VALUES (-20839159235248, 'forwarded:1', '\xc289a583c683b206d4b809');
INSERT INTO gateway_audit.records VALUES (-12637099864958, 'forwarded:1', '\xc289a583c683b206d4b809');
INSERT INTO gateway_audit.records VALUES (1798861961581611, 'forwarded:1', '\x28b52ffd6501bc13c51d000a40080a202053d8019b1d72335d45377a09e41725b1053adb0c5792bdedc9a224001881419e008e008e00681653b5d4e2a51812dca4a33bafecc598ce5e5aa6ce3976bc6bb8e80d61fe2fa7001f90cc5f348a0d544e39a5334d2a8d681d1613172a45261d4a22f2c6a4a35f566bda2385ccd1afa5c465f7eba8768c4c22050b050705041d1819938807858176a151f11031c94e8b529cea0fdbb2e41b9e5af3a58cb57a74bb9cdf2ffb56155c49b2446f21cff0ac7bf1eb33cd28253b2adfcce29ab7aaf9275f2933eae8cf287f3b973efba6698f21f71ac2d4d6067539a1a2c2e8a8cdb32c7bcbf66fdeccf2742c595f9db57daa99f99ed09a3ea9142e3babdfd2fd5a1fbb29d47bb3967b2b896792b5913b9db52c56adcedf165cb7f65d43ab6827f92abee55776d2a124220a08fd979f6f0edeed71ed5e6468a163badc5a62a799fe5f129b64e5f14f42c8fd9c63b5b51699695efbcae5a9878a03b1e8ade1738e163d4ed736b5ee2d5d5a3bcb3296ec877f9a5b156da3ca7b699067a242cb23b4cb753bbdd67651c9f8a4416e745fb937e61c177f976af583064d6fb9a1c235dd75ccd77d1eeba22bf9b9fe9a3eb5396a13a2ad3e325db7a6ee9679e39f72fa7e45cf606041c0b8a222df7eea23efa7f737378fcc53d7d8e819a65a0699b38b8ad9df001ffba764f777764302322ad424204041644024900a8bc951a94239a8c95189dbbdbd8dfccd8e1af15af2a044fb73646bd0da5accb195722d2831b32a29814c281c2e953dc9ba3a339a47e3fe8d12c8242362935712510fe7a2c199033e96b4cdcb6fb959f5a3438792f0902c151d130c258161c1a1aba918f91934c4e80dd1d7dc7c9a49691d2594c6bcaee14e354671e142fb356e2ad71a7f42a678efb8aff97120a0620000693b411a67bccd215a0e072cc5bb4b8a4a5691fd68699cd0628f1b498065a2984a54703e4c7cdea0891b441840199396e1034c3eac16409594a891180292512f0f11d11c70115e83bc5d634ccf940124c091456806f82033b0bfaef6109e8ef80c878d790b5bc8028ccaf4788dc6e38be6c5b49272c728970c5a2f8690a01ee304483f8e6d4232a8a6f86c5e9234d0ee583c20b87a0314d1a2f8c41f92d46aef4807ced05364b0e89bd20c7ff05bd2e858be0f3b6864b8ef4d1650878b0f8249ba13fb20c14a8aafe685a4716cd8bc431c28a6386d1e0097aaddd98fa350481228a0386f1e022311416ffd3e25bc4071a279e12311bbcb3e8f5f340f5c91c30a28ce9be798ce2f7af042b90a9c0c285275387132a327f6d98dc20c8e074bc4890af724cc3ca8e641469db102da343a47');
INSERT INTO gateway_audit.records VALUES (-224953230084114, 'forwarded:1', '\xd6d0c283c683b2069aa61b');
INSERT INTO gateway_audit.records VALUES (-218354236413297, 'forwarded:1', '\xd6d0c283c683b2069aa61b');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xd6d0c283c683b2069aa61b');
INSERT INTO gateway_audit.records VALUES (-178207317555308, 'forwarded:1', '\xd6d0c283c683b2069aa61b');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xd6d0c283c683b2069aa61b');
INSERT INTO gateway_audit.records VALUES (-168158180393046, 'forwarded:1', '\xd6d0c283c683b2069aa61b');
INSERT INTO gateway_audit.records VALUES (-141749341736424, 'forwarded:1', '\xd6d0c283c683b2069aa61b');
INSERT INTO gateway_audit.records VALUES (-117645623210385, 'forwarded:1', '\xd6d0c283c683b2069aa61b');
INSERT INTO gateway_audit.records VALUES (-115318764245773, 'forwarded:1', '\xd6d0c283c683b2069aa61b');
INSERT INTO gateway_audit.records VALUES (-83246240629647, 'forwarded:1', '\xd6d0c283c683b2069aa61b');
INSERT INTO gateway_audit.records VALUES (-56220105149106, 'forwarded:1', '\xd6d0c283c683b2069aa61b');
INSERT INTO gateway_audit.records VALUES (-54284812630047, 'forwarded:1', '\xd6d0c283c683b2069aa61b');
INSERT INTO gateway_audit.records VALUES (-51285254692053, 'forwarded:1', '\xd6d0c283c683b2069aa61b');
INSERT INTO gateway_audit.records VALUES (-47013095468923, 'forwarded:1', '\xd6d0c283c683b2069aa61b');
INSERT INTO gateway_audit.records VALUES (-12637099864958, 'forwarded:1', '\xd6d0c283c683b2069aa61b');
INSERT INTO gateway_audit.records VALUES (-7671658429223, 'forwarded:1', '\xd6d0c283c683b2069aa61b');
INSERT INTO gateway_audit.records VALUES (-2916604292508, 'forwarded:1', '\xd6d0c283c683b2069aa61b');
INSERT INTO gateway_audit.records VALUES (1798861961578695, 'ownership:1', '\x28b52ffd65010a191d20009a45680a1f6089011d135d144c301baa360621911c514182afbbc96e72f39bdb107c0c60a1009a00a200a568d2183aa8adf9b0398b3dc5acaed65a66562cbbfd248e630f195f400181622a1feb19688a26f6a9a4724893f527651d423f7cef0c06d000e1ced30841022baaa882cf0b8bb6d4ddceb475db6ee7da36e33c280a0f07480d0e104f6e8cf36edd714c7a0980300b100e0a4c9b166ef31ea7728e909a4c2af44297d5b7e576cdbd9c5958269c26600db8222be27c25f8e7b17c5121dcd496492473d0ed9dff3f01d4f64d6a2549fb934c8d3aa5f4da8a4b464dc0cd6d66620c7dab7e137b1c2e6090305040a101cd99abcb22d1c3bdfd43e5d6a9ce928ebd932ac1a38a895c9c1dfbf2f1f12b7639794ccb8cbc315249f2f0667ccab526d39ff4e8865c89e61166efb435e64a35e6926c2a0d5284b25452fb27fdb833ea94b350dcaaabdebdd1fd4f90afec6872820484c38381e8c52cdd76bc51ca1b2b87aaf8a0cce6340cc3f0e8be77a67ecaa85773ae107221540e939698a44bb473ced1f3c28e8b41611cbbca4ee32f688eadcc52616edab6a4f1bad4774e8cf1d222edb82ff5523b8f9d913ef4d58afec3c4c20ff2c51f4bed2b8d129110ff267de9a3f3582615f134ad2e55f18c2e195b1489b306a997a4627c69cfce7b2157a0a66a15451c0e20044028a618f33f1181908020c13011612008108703857ba8dee6ef72d5cb09b785cccec7ccfcaee8a70a6ade597235e22e9b69355e2d746606ad59d28e5bf672d8bc8abd4cd35df565543e7c39128b0eb713d649d23d87d8d98cc18b89c5599735b62a1e9cb3b869e470fff48f065f92f574a5b21a7623b0c02c3048f88605118789679474ad1151e264d649bd7eb4a5649342cc8f35b99c723ccbb1e7245b6e22fbde745acaeae9ed2d52b54d154dcd72f7f94623268099202003082110e3069903792138528b84b1d1f5846114c0133d139dbc050525c5c84911d28a4a11efaff46e8128057ffe0095726a1e483a3248649737b9834df0ab075e8cccb792c5d42a3b228d0c0e5f474086e07c0d2763904ee4bc45269ba081a45f132c07854ba252cb263b371e0914e1f892c62ddd40a77cf84349317260946c979808fbe8080794a680443f181726055ac8038866286c5e4a643cca439501c902d25090cb0846219dde7cd8e2d3a34a733cdac464307fb0932d8d05692f5a4e170ed55dd3c2e243498fec140422a1020328e8cb2dd70b6818de8614cc86c51f3494d4c8222df289d41809324c2cc9f4cc9c6b1e6820d1f14e1613beb51a9ac1bbac543b281713aea0f6364f121dcf649e10ae3fcd87a67a8c2981438c656d180914a7cd9ba4ce43cac11591d3430f36546c780ca1e4b1d60239f1ea18e22dccf064ee046822baf2110e2e98619c9f32713d2824eae1888467c6543b071975c70abb539c25');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-261955187501157, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-213601368151005, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-211184562318628, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-193698388627095, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-173420879828140, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-151331379349158, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-149581746389090, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-138006465343389, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-132076067877385, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-129641148533328, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-122643096524231, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-115778147247072, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-111313753738322, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-89174705764027, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-83413249831588, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-75602316013055, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-59529992012356, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-54284812630047, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (-15465426296471, 'ownership:1', '\x8ea3c283c683b20696fd0e');
INSERT INTO gateway_audit.records VALUES (1798861961589137, 'unchanged:1', '\x28b52ffd6501d206751100d2a36020604bdbc3b238df11b5887ed416b2bdf0048043bfb2222262cd5dde7e8b19f804001149212708a14e291d4de3e023a17196e3d9d17816128e04c234cf7a071940146dc1580ccc02a1f546ab3ad9b2525af5233ddd66b7aa7bbd9c2f77dbd2b5dc39d16d3c0d43a1b038789c671a1a0582d2a063595a7b91a5b6b2b8b22294b6891747cb893f29543c3c024442611e9ed4d57c668e1a8f315387e87bde2aaf5b5b678d25afda4d6f66bc2c1b79a7fb773fc7de6b47760b33df7e47cd449bb15355195b61bbab54a0ca02057eb46f38abf1041ccf342d7960340e0c164c5befbc23236d4fbda86b4bb2e3df3da4aa5d2ef26ca4d232ab9494dd97b6eeb438fb5b6475d8da5e32052fe5fb265e0011c8f3cf7a86c2612520c80092a9162f81011394a024e5229464b63f50d63b8a7fd6e7a2464c7bb485c2a1c7348e921a274517cc476597abf3084ed3b096d9a6a53ca972dbe8f7aeec29aafe1433de6469953321a74d7013c9094504890ed125c5e44cb5444bf35be775b97e2f99ee25f2b2345501402090428009f20c8106e4fd417563fcc4e71e9a63782d3e3a8479d3a58274cf85e3afce0c0ea92363b719d2c06470ae0f68beae0f8620bffe4f3395618cc287c0187dcf9c361fc1193ca4261efc1d6cd11dc249ccf006cbf18ab7e76548eab2790eb9a1472d150466070ecf25c3c884577acd87898fb774d59c79e30f0e3ca7bd66854c5cde3ac7ec20f836b858032316a94ae18176637b0f415c450b51e59e84ce836a1e64d4192b62a6520c');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\xa2c6c383c683b206b2d50d');
INSERT INTO gateway_audit.records VALUES (-259107018579608, 'unchanged:1', '\xa2c6c383c683b206b2d50d');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'unchanged:1', '\xa2c6c383c683b206b2d50d');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'unchanged:1', '\xa2c6c383c683b206b2d50d');
INSERT INTO gateway_audit.records VALUES (-187994340194730, 'unchanged:1', '\xa2c6c383c683b206b2d50d');
INSERT INTO gateway_audit.records VALUES (-180139363968912, 'unchanged:1', '\xa2c6c383c683b206b2d50d');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xa2c6c383c683b206b2d50d');
INSERT INTO gateway_audit.records VALUES (-89535988342876, 'unchanged:1', '\xa2c6c383c683b206b2d50d');
INSERT INTO gateway_audit.records VALUES (-54284812630047, 'unchanged:1', '\xa2c6c383c683b206b2d50d');
INSERT INTO gateway_audit.records VALUES (-41249241448525, 'unchanged:1', '\xa2c6c383c683b206b2d50d');
INSERT INTO gateway_audit.records VALUES (-26214391822746, 'unchanged:1', '\xa2c6c383c683b206b2d50d');
INSERT INTO gateway_audit.records VALUES (1798861961607855, 'ownership:1', '\x28b52ffd65018b030509000251301f606bd201c3b2d8bf2aa3f9d7267cff940070a8852c239bed34ae04e08213019b6d98b5cd8cf9a2400490f40c0284822488838170f08d832f8a6cc3ee93bd8835757fafe4f65254ad6757ca5ff9150de08120b65e15249c316386b111cd9ee493d77ba7ef20d47c2ee033b1e99dfeed37f31e89a4bc0a325ddee7be03c32f1a1247633158f8c62f1a8b02a626fe3ab273e5eb5d77480b9dc63a2929f2e4e86cdf59af394d7093b401b43a2b46583294d28d51294beea52c6a9defd559b372d60320000153c1c85245a0063ce645e6af2df2861540f790bcd90ad242803f1ea2f339c4c167084e6188c12f04b610620418a7062ed820bc0a706120f3796c12f83bc311eb243604dbcb57cb6b38715db41075b927e1ce836a7b9051b7acfc24e647');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'ownership:1', '\xdeeac583c683b206b6c301');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xdeeac583c683b206b6c301');
INSERT INTO gateway_audit.records VALUES (-152876884541126, 'ownership:1', '\xdeeac583c683b206b6c301');
INSERT INTO gateway_audit.records VALUES (-7664435123684, 'ownership:1', '\xdeeac583c683b206b6c301');
INSERT INTO gateway_audit.records VALUES (-1326782169525, 'ownership:1', '\xdeeac583c683b206b6c301');
INSERT INTO gateway_audit.records VALUES (1798861961618469, 'unchanged:1', '\x28b52ffd6501b0052d0e00e2dc4e21406dd801acf91407f60fc6d4531235c248c1dc3f48e4b2b2c9ae89395986d2eb0299b7c8fd35b13c1e880162511858bd2b3d46758bb6aac98e326bea3b2d517a6b5995cfae39bfc6ff9b552696deddcc316be9af6cff735122d604e533a679a5641b1d5cbc6aebdbcd60aef11e64893949f2b02f8362391887b5d73729a4ebb99bf10c7db9fd266b894235958e52a934cb5850966381503047a4a1148ac84141ea6a2e4e7d062d717243ecb5369e66feb7d3a7563d999eca095aff68282564bdba96929f9d75c4c506a808c8f4457390c0c52d6e7152cd29114bc200b1287bbbf00d11110a8c1541ebc1380d08c8f2b0208c88432d0f8201040183a52c0a643920cbc46ae453d3c7246e9f64325ebb76ea6fb9d769ce97d3983b340bdc4672430f21cff0ecb4fef2597508bd756f5b92782d2508d95293ce9a04312080428840a5011985a9a7ee1572e29ada7aaaa003282ec927aa3ce05c0d401b7d67f20a893f0009ff3b465765406008dc47c061eb38c11f9210d63e212ea7d9e270cb009e2503c29b94a1f88312be0c9887d66d0398010e13de9a1ebc3dc2c607b7f36d1cfc0c6ec86ea0e5ca28e33098810ce31983cbb91a15a2e69e84cc836a1c64d42d2bb5eb9c10');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\xca90c783c683b206a88201');
INSERT INTO gateway_audit.records VALUES (-220224100278348, 'unchanged:1', '\xca90c783c683b206a88201');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'unchanged:1', '\xca90c783c683b206a88201');
INSERT INTO gateway_audit.records VALUES (-196211535170214, 'unchanged:1', '\xca90c783c683b206a88201');
INSERT INTO gateway_audit.records VALUES (-174403248637020, 'unchanged:1', '\xca90c783c683b206a88201');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xca90c783c683b206a88201');
INSERT INTO gateway_audit.records VALUES (-153730677652041, 'unchanged:1', '\xca90c783c683b206a88201');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'unchanged:1', '\xca90c783c683b206a88201');
INSERT INTO gateway_audit.records VALUES (-85733712277944, 'unchanged:1', '\xca90c783c683b206a88201');
INSERT INTO gateway_audit.records VALUES (-69692314933046, 'unchanged:1', '\xca90c783c683b206a88201');
INSERT INTO gateway_audit.records VALUES (1798861962246866, 'unchanged:1', '\x28b52ffd450001e30235090072102f1f5069db0148530e0f61bf6c0cc6166dc12633ddd1ee26bb1312989a594cc7047cd87836eff141666c847d0ef23616c91840668388be863a240cb54459bef3f024c236b809b94b0be16bb784fcb17fb5767c523b2ea9ab758085804cb468070968ce9cf144e7667ba150100489438162598982b20a0f1d4b11a2d27d4d202469217e59068ba2f00abd1ee3dfa2adea61febdf6eaa421afb796f5b06bef6d9a5c43b2414f20cff0ccb571fd528bea93e16e32e55cf3bdb4e66b3cfe02262060428860f949691a14e3ae8b23f9035c7922b56078af68035a6a64166133c417ba2330e6a4a506e007af1cdd0168d1ca5a6de1d844b881927acebc4b3b4ff9e08e73ba6856c8c4a5b853634da08bb86a114d0427c120d7a342d4dc93f07950cd41465db702a51908b0');
INSERT INTO gateway_audit.records VALUES (-266346706069503, 'unchanged:1', '\xa4eb9384c683b206bc1a');
INSERT INTO gateway_audit.records VALUES (-211184562318628, 'unchanged:1', '\xa4eb9384c683b206bc1a');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xa4eb9384c683b206bc1a');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'unchanged:1', '\xa4eb9384c683b206bc1a');
INSERT INTO gateway_audit.records VALUES (-25617548693629, 'unchanged:1', '\xa4eb9384c683b206bc1a');
INSERT INTO gateway_audit.records VALUES (1798861962334727, 'forwarded:1', '\x28b52ffd6501e103250a009214371c7037ec3c228d197d336aad6dfb3b7d0040f864b7c3955452fc6ff7708486a697c33c581af39c1f3e8ba615398bde751db45f878c19a9fdf31aeaa42a0dc27ec5d7ac29be8f92020423f98422482469d4a43aa96fd1d2496e88add6eb69fbaf9d3ea167abe96490daf5edb496217e6dca530d2d774bac6e147942a3330b9ea3a0380864baa21d0ed870e135787814140b036a1e3db05cb9c289006a0019201204520b832229866a3c67b67997dbaf4c7694aa9df1b7d4ebdc73d54e66d62ca9479ec35c409ee119a7329fcfc3fa6d98d28dbfd510df58fac5ec68032400066781e6a43d0515c07c08c40773b1e53a6ba31c406a17e5d83586aa02c1ccca34c1f1c06c08f8a3bafd5fcc60c93db1060118972bc4eda7b872c8904ba4117b44dc57e2458eb37a4c48614cc4244c4670ba1d79ddcf1075b927e1ce836a7b9051b7ac21005d17');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'forwarded:1', '\x8ec89e84c683b206a4ac02');
INSERT INTO gateway_audit.records VALUES (-254578720955412, 'forwarded:1', '\x8ec89e84c683b206a4ac02');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\x8ec89e84c683b206a4ac02');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x8ec89e84c683b206a4ac02');
INSERT INTO gateway_audit.records VALUES (-32390137337624, 'forwarded:1', '\x8ec89e84c683b206a4ac02');
INSERT INTO gateway_audit.records VALUES (-13631539268910, 'forwarded:1', '\x8ec89e84c683b206a4ac02');
INSERT INTO gateway_audit.records VALUES (1798861962578494, 'forwarded:1', '\x28b52ffd65019c0c351700e2f07d20504dda0130420fdb139f87d7b4ed2441cb647a7f3629926cd385e0c84c2bec010013074369687408f6218b8986b0382486af763d46bf455b5565c7cd9a2f9496b8de2fab6672eb1a4686fba46ea33ceb6765ce696d912e53a5d41795d1b37f7fabb3df3599b456d539ac4976a2f63d29cb2170fc2bc9a138189242c32180dd8920e24043f9a530d2b2da931a1d755b83c81ef99a6bbf352bde5407a144becc4f16a357e67293f97ddbaa5e4bdf6e06ad3afac7270f647d02e3e1958046820888f88480c602610950ac5f1ade3d052c0c82437130301ae9158985c240581c128303defa84f40a881badb964b44e26e456d7c612bb0df9d6fc9cb594925acede89c831a39e456d6456dbb96c3eb5cdd324f3466be8bf2c9333e61faff91259665658a424111f64641625093b7b3ac786d4223b6cd6d0ba36937072d28e78d6964ff0c5720ed2439057f90485c1a777cda67935be8b29e1c458a164c96a0d75ba257a27eeea8848cb40f906838681f20a0ac98fa388aeff2529b92679930dee27873879af84c9f037599f5afb4fd450aa3d4f0d30c10739541c8d0583cc5eb48507930751543d541c8d65819bbc0a440e39e4240efc416a606030a45f160df5108f904f0d3a26695b492ae3dfb5d35e967b28cdb5a2d1656414c955242bf40af20ccfce296757c9327ed27a25659fe0da1ab3760cda65d55c20c0420804b23af452747d3962e8218040b5a9708d30ec64764252c0b112c127cd0a73cff910e2c3b1f40f59390cb54a72830bdf8f2827983e674e348ff30c0e8dce320bd12d384a1182b458e910e257c4004dbb209faa63ee04471540e40ba6ae141ce9d0e2ab8887b3a411e64e282abacb881026a9a0386fde34bd57e888654a801081455210a64e2654a4809e42204da68fc469f3463fd11d38f6de0d566e92e571c0711dfbdb205f7023cb44084d1d22be54d1d3458325f389350230c61562fd14690e995c6223f622ee2be545deac1e9314c614933047705a475ef90c51e19e84cc836a1c64d4512bdd780cb3');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'forwarded:1', '\xfca8bc84c683b20682fa17');
INSERT INTO gateway_audit.records VALUES (-271351862381671, 'forwarded:1', '\xfca8bc84c683b20682fa17');
INSERT INTO gateway_audit.records VALUES (-266332324844713, 'forwarded:1', '\xfca8bc84c683b20682fa17');
INSERT INTO gateway_audit.records VALUES (-233691427848991, 'forwarded:1', '\xfca8bc84c683b20682fa17');
INSERT INTO gateway_audit.records VALUES (-229817948016751, 'forwarded:1', '\xfca8bc84c683b20682fa17');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'forwarded:1', '\xfca8bc84c683b20682fa17');
INSERT INTO gateway_audit.records VALUES (-203217734824391, 'forwarded:1', '\xfca8bc84c683b20682fa17');
INSERT INTO gateway_audit.records VALUES (-179383562701944, 'forwarded:1', '\xfca8bc84c683b20682fa17');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xfca8bc84c683b20682fa17');
INSERT INTO gateway_audit.records VALUES (-165573932948136, 'forwarded:1', '\xfca8bc84c683b20682fa17');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'forwarded:1', '\xfca8bc84c683b20682fa17');
INSERT INTO gateway_audit.records VALUES (-48360185318447, 'forwarded:1', '\xfca8bc84c683b20682fa17');
INSERT INTO gateway_audit.records VALUES (-33082930489259, 'forwarded:1', '\xfca8bc84c683b20682fa17');
INSERT INTO gateway_audit.records VALUES (-23850930767672, 'forwarded:1', '\xfca8bc84c683b20682fa17');
INSERT INTO gateway_audit.records VALUES (1798861962710549, 'forwarded:1', '\x28b52ffd65015904ad0a004254391e6067eba07414dbbf69d40a54d01a05483a0c28b72525459c2c491834310c8403b3240402089230cb24048812602c100a44c214cc61d5505e622c067f9e75ef2d98b2fdfc9f3a256add9c99a2e49242b7dc30a5d4988d1a1e6c0fd714bbffe96d3e6937b54a7e67ec8ab11a9ae6a34153a133d5a8e9171d73d7f99a7060102531cb0cb044620aafe8a42eb3288c5dd58a8a02d57d5a575397591608edf55e7af2e441ab8743616f519e808218bc438d3dff21c5d88e192ad41ab5dde1eb1e9a9afe299b53fed95eeb8b136013351131537ebc3e0cae1d2a630a956fa3fbd678247aeab5142600beeb609939dfbb79846fc940b26beaecc2c342b9e376f2204ee68d1b6522c0007508c407447d702ac0991c5091d0108d57c76ac588d03dbb06613797abcbed97b972c890c3a4118a445c5fe245e2e5b226ccd6dcf699302a998c20d78d0a51977b12ee3ca8b6071975cb0a14bddbf5');
INSERT INTO gateway_audit.records VALUES (-272776369718072, 'forwarded:1', '\xaab8cc84c683b206a0db0a');
INSERT INTO gateway_audit.records VALUES (-256612573529352, 'forwarded:1', '\xaab8cc84c683b206a0db0a');
INSERT INTO gateway_audit.records VALUES (-224755914263649, 'forwarded:1', '\xaab8cc84c683b206a0db0a');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xaab8cc84c683b206a0db0a');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\xaab8cc84c683b206a0db0a');
INSERT INTO gateway_audit.records VALUES (1798861963805541, 'forwarded:1', '\x28b52ffd6501cd0705100052de511f6067eb00a3a3434c03030ff60b3fa960083a30a2e4266566b6421a048213010009bb7e52ed3a89981b693be4ea9862ef5082dedeb0b932e6cac6b6522af4fa04ca338cfbc71086b7fcf11605620aae8679895f8ee51f4233056d3e7b604ff14c815d1d65c32c88e31f423bdea2189244be49214ed5cb4feeead14d18d86111a012ebd26ec97ff34252d3850959866a1346fe7e54cbf5d577ed51755493d530cb33b85710e50d96044b9c52b6a99d9511d96f986b31ee36848e356afdb43cb9da95fc20d692842cd5aced31e95aa8d432266209bef2d68f288004a35016c6300976589882dab39c6a980571ec2e564414a44ea73955d123503cc2f00ecea4bc890d3d79f2f8ea53148b83577e405118b4f38652f6fb42c80e315cde189593c3d64534351b2d4daa7e968d4d064a814dd4445f4fd7ddac5635aef40a51438c8ee923239749550744206002080840c0ce000ecca9dc64c19c8d63b97167223076801e1eb4d7609c19549c1150d2c2c7b7e2cd42094b8a166faf812d1d0757447d1d307d18608017a03f03f5b79483af49bf97a7d6e45d4cfb46643ca033ae6c8441996dde301eb9f427e56d1dd8c0f20a08c8b93582b7c4a50ce777a3d2c0b84250fa3e7b66ded8e8632f2364e1593ec2b2e6d834c4a7cf2608669a7b5093558ee2f2b1296b345b6efbcc462533825c890a51732fc2bd4135071975cf0a9f2b5e33');
INSERT INTO gateway_audit.records VALUES (-245454806693868, 'forwarded:1', '\xca8dd285c683b206c2e505');
INSERT INTO gateway_audit.records VALUES (-235472520762327, 'forwarded:1', '\xca8dd285c683b206c2e505');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xca8dd285c683b206c2e505');
INSERT INTO gateway_audit.records VALUES (-65622110465737, 'forwarded:1', '\xca8dd285c683b206c2e505');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\xca8dd285c683b206c2e505');
INSERT INTO gateway_audit.records VALUES (-2513759837867, 'forwarded:1', '\xca8dd285c683b206c2e505');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\xca8dd285c683b206c2e505');
INSERT INTO gateway_audit.records VALUES (1798861964407402, 'forwarded:1', '\x28b52ffd4500018d02fd0900c2d2361e603576208adefa672c90b150649f0137041d4cc86e6e4af42d491824710e8382d66e6ae9b646575008ef9f473806427405a5f9ea66ab294e2ca5768997649c5ab67367bb773ea5bfa8f541c10f3cf140efa36b98081f89d05150a17da0787888c08f890415ed6cacae03c10631b8e84454285723f58160837c4c2448840fb3a0023102ee1d1e1588d97bb321d0c86cb3ea630d35d460bc84e711f0e09e0f781cc4f2da3a568bf5762afc49aa7b277392f2b995d6be62edcc95b6d17db03a9202b0e66ab297d83ed7dcbfb4245b2cc9846da7baae4c5c694bbf012100ae4506a132014220cc812b26c045342b5cc87c5756e0b82ac82d962d582fac55c9717a924740416a08f85bd8ab9b0b8550ba75002b016ecbdde29dd8c3b8c54dc8e5e9ac9a784129cd908905982403b96e5488badc8b70bd41b53dc8a85b5627842336');
INSERT INTO gateway_audit.records VALUES (-245454806693868, 'forwarded:1', '\xd4c99b86c683b2069e16');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xd4c99b86c683b2069e16');
INSERT INTO gateway_audit.records VALUES (-87550667214044, 'forwarded:1', '\xd4c99b86c683b2069e16');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\xd4c99b86c683b2069e16');
INSERT INTO gateway_audit.records VALUES (1798861965009939, 'forwarded:1', '\x28b52ffd4500017802750a00e2143b1e6049eb105d04d91d0ae89a36e197172208244ad32a2b22f3cdd32020b813860545e96835743795b2d68cfcd52aec761c9523c6833f2153ed56ffa40ea794684b6f7d968deddae8de8cec0c21f3394d316658f883e52dd3fe39e2f0dc23cf2512531cb4cc2b7887b87f0acc149cc7d03c96710884c05fe29962153294977108e49f02439e5b0e8a29ccc1c05bc19bc2ec362b2210727519f70eca8b78a991461a69f5b94002d07ef9840401c0738164f9812591a034a5bee848ac8cc93ec3ec66dc65079b1fe7d047cd9b3a55a681782d5a270336511393427bd239ec67154c7b14722f2377333694af20ed2000994586969200d95353c1e4adc2d94ccd59c5b0a582f05fd94cf37ae14912e8a519689247c083f4a8d7ac09e35bd5ab9b0885d0b875002b016bcb5de1e506c364359b908f9a880999588b49329beb4685a8cb3d09771e54db838cba65058962e093');
INSERT INTO gateway_audit.records VALUES (-280632731174283, 'forwarded:1', '\xa690e586c683b206e41c');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xa690e586c683b206e41c');
INSERT INTO gateway_audit.records VALUES (-162312401514106, 'forwarded:1', '\xa690e586c683b206e41c');
INSERT INTO gateway_audit.records VALUES (-87550667214044, 'forwarded:1', '\xa690e586c683b206e41c');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\xa690e586c683b206e41c');
INSERT INTO gateway_audit.records VALUES (1798861965611934, 'forwarded:1', '\x28b52ffd4500015a02f5080052502f1d6067e8006b25a8838853da918d34960070a26872acc55a730181928301840365d2b639bacd6c740bc83d55fe9eb7cb76ef89ce73ba759fbe5ebfff02e140312311f1f0801f178d18689db29a18818763c063221263192d87198187e3e3a21d112a0c05621003813fc4138318d3bc7928d0650446c3b241ccb668d1a2cc460f708a1750240cd6b6d78cfc9759d9ef782e479c895f65dbed5eff4ee9a0d54d053133881d05309aaba994dba7defb4d3bdbb7d3bd39d91b4ae673de6a2d20007b4586204280c0978920b14f916d66619e62984b4158ac6c0677bd082409a0d20cfac823a0203504fc81dbd54d804268da3a809580b1e5aeee9e8260724513666712cb4c18844c2cc02419c875a342d4e59e843b0faaed4146ddb2020fe6dd86');
INSERT INTO gateway_audit.records VALUES (-280632731174283, 'forwarded:1', '\xbcceae87c683b206ea1b');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xbcceae87c683b206ea1b');
INSERT INTO gateway_audit.records VALUES (-162312401514106, 'forwarded:1', '\xbcceae87c683b206ea1b');
INSERT INTO gateway_audit.records VALUES (-96776528119, 'forwarded:1', '\xbcceae87c683b206ea1b');
INSERT INTO gateway_audit.records VALUES (1798861966214090, 'forwarded:1', '\x28b52ffd4500016002150900e2d0311e6067eb006bd5f10711a72df485345530041dca2d6d52668e354f834070278403957aa1c4ad02888401207ae1b5f2e903153b7d5fe4fce5aa7a3a4d3a61a236b91fad9418e140753311f10bb27c5c3863309f633535b31c1083c74434065ae958ddcc72403e2e1c1217859218c328040e116f0cc3cc7af350a0dbcc12956d46ddf6d0430fc51bbdf0143fa04818ac759035f25fbc92c1e3b91c75a67e956e97b1f5478a551d5e3e523746ed68006baea64ad083aa1c42672fd97b4f74bef3edfbf40519fc4f021e00814586234280cc973920dd50916366b9a062c44c41eeac6ca1de155d1f790415a485803f70bbba0950084d5b07b01230b6dcd5dd53104cae68c2ec4c62990983908905982403b96e5488badc9370e741b53dc8a85b561d853436');
INSERT INTO gateway_audit.records VALUES (-280632731174283, 'forwarded:1', '\x948ff887c683b206f01a');
INSERT INTO gateway_audit.records VALUES (-200451956940599, 'forwarded:1', '\x948ff887c683b206f01a');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x948ff887c683b206f01a');
INSERT INTO gateway_audit.records VALUES (-96776528119, 'forwarded:1', '\x948ff887c683b206f01a');
INSERT INTO gateway_audit.records VALUES (1798861992864088, 'forwarded:1', '\x28b52ffd4500015c01dd090092d33d24308be8011000e82a548a3cc17ffad93f83d5d8ab3a8d7e58f8b269c35dfd42080c74b084000feeb53b77c32ef5f6b17f2394252ce3346fbd2c79b2ff46e8736db59058c222ea59c2b8533c36cc321e66efd7188f6694e5450799a380903028709e818344c2c3805848380882f56f97c04f742aa0f915e558555d903ad955eb5d7642d67ac55d4dc3b1fe311bd67ac5650da3aa9d5fb184fdfda9c1a810b578de52b561bf7acd4b374f718a53187e01d1ac1305a951f50e5585306cc8bf50e9e26b74a1dede93dd64746e318a5ad2883e67d950362bdc0d2f0d740ebbf65c63289c1fa3474925a941ee647be76e53726f9469870d45011500016310a7e44766049e852cb6192cbf27804600f6e5f8996f872c77a8a1adfce10401e0115d9526a48826624e2663c875a342d4e59e843b0faaed4146ddb202cd0280b2');
INSERT INTO gateway_audit.records VALUES (-254578720955412, 'forwarded:1', '\xb0a5ada1c683b20600');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xb0a5ada1c683b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xb0a5ada1c683b20600');
INSERT INTO gateway_audit.records VALUES (1798861999319327, 'forwarded:1', '\x28b52ffd6501e705cd0c00c2d9441e7049da0110898c5af61f0fdad8842ca9bdaa3026cd656493ca00f9dfeb89000d462251b876393c8c05e2d0c794455c45f00a4e8dd41cab76b54dfae68dd6704d32c644f0f09aefb6f7a82642cb4bd7db3a7e8c77d778bddbba3b79ac06c3a743a2148745424152096228964b4a257c92bb86f1f4dee9232fdd4518cf1bf246a6e96be9f7d835fa4eea6097c3c35e0e55d3afd7642b27f33e22379489ec11b3b658a1b9faa5dc134083a154b28cc340f8038511a059f430168843a62f1a4261798b6a1e1ec622a10037cd1e58ae5ce944811458242a258944192489855f83b6df4f2b62cb784c1d640d5157e606994dd47877fc4c16c743cda137906778d647d36fde4a2b9739fa6389bb76cfcb1661e4689b3020704208601e0fc0521c9308156bd6ae43ae8eb9d28ee53f0eafec0801e97336047f67d776f60ce48a49b0e2801f75ec4d06f9918d0c8d887697f337d419f109c38b81398bcd7928e38c8284937ead634b2336cd5955c256e65472674a964d263c79586182e532870bc96ab490021a6246660cb516159ee65e83e74135071975d40afa594796');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'forwarded:1', '\xbea4c1a7c683b206e6f507');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xbea4c1a7c683b206e6f507');
INSERT INTO gateway_audit.records VALUES (-79774952877657, 'forwarded:1', '\xbea4c1a7c683b206e6f507');
INSERT INTO gateway_audit.records VALUES (-57911302233970, 'forwarded:1', '\xbea4c1a7c683b206e6f507');
INSERT INTO gateway_audit.records VALUES (-40405018082481, 'forwarded:1', '\xbea4c1a7c683b206e6f507');
INSERT INTO gateway_audit.records VALUES (-7440574495306, 'forwarded:1', '\xbea4c1a7c683b206e6f507');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\xbea4c1a7c683b206e6f507');
INSERT INTO gateway_audit.records VALUES (1798862001531922, 'unchanged:1', '\x28b52ffd450001c2000d060042cb221d7087755c0ca689b8a85584d9cd3540aa421832bd29295370f0ffaef702850480dda2150d10b464c9e2eb8e8a6a1f185c8140720c181e430eeea87a13eb480846c4bd6f2c15c9ea8f33853a2543dc7a8ce0b9c3afe2398d7eb662332bf43f8dbfd0627b4ed68679d774e69aa26bb03138033651135d2d2bfa9692e283df0be1b6d5884c3bc8c955fe32011100c27b70dee50a772d9021ae5bdae93c3101e20b78215528f100764db22e132b8400b96e5488badc9370e741b53dc8a85b56813285d6');
INSERT INTO gateway_audit.records VALUES (-212568307922886, 'unchanged:1', '\xa4b0cfa9c683b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xa4b0cfa9c683b20600');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'unchanged:1', '\xa4b0cfa9c683b20600');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'unchanged:1', '\xa4b0cfa9c683b20600');
INSERT INTO gateway_audit.records VALUES (1798862001519025, 'ownership:1', '\x28b52ffd65011303b5070092ce271a9027749b8e76a811d2fa49c482fa11942bc96ef65921bafee5048a8391a49df1ae59fe9d162efede50e1e964ac93caea919da379154042c01d49a382031b356af075f358cb6282a55675db4d78d18cb360060c0a480744e28be3a4b0fcf2299d5ee780308943904020bc218fa5f695468958887f93def451f158271557f3baac74d819500d58025764455c5dbf77e6de4af94ec8b8266d3148e41866d7121e000293c07800e11010a701cfe6c5660ea40023c38082941334af82e8bc0471700682d304623002c1a6bf4680716a7001fdf22ae052bef3dd2d09a297ae849703d935b2b82e5a88badc9370e741b53dc8a85b56d058e9a8');
INSERT INTO gateway_audit.records VALUES (-195537505877819, 'ownership:1', '\xe2e6cda9c683b206a6ae01');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xe2e6cda9c683b206a6ae01');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'ownership:1', '\xe2e6cda9c683b206a6ae01');
INSERT INTO gateway_audit.records VALUES (-92299802887138, 'ownership:1', '\xe2e6cda9c683b206a6ae01');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'ownership:1', '\xe2e6cda9c683b206a6ae01');
INSERT INTO gateway_audit.records VALUES (1798862001510808, 'renewal:1', '\x28b52ffd4500010f012d0600724b211a8007eccc169fd69b71a5489f7111cd4f2e2b9bc522360636f50200090188ad570507376cd8582cc7e3b0d5b6d3c8996161eeb59277ab051f3028641d8802a5376d7950d93facc6fe4078f104058180bc511a39647aa599a716152de48c9550da2b493dec6623e3d090c49026805667b59ef8fdcba1bfd7399b32cb5a7dc8d7bd794cc90415000fc4c113084e0d8891151048603835b8207e79157802c789efcc744b2ce7a5abdfe5e0754dae2e132a8400b56e5478badc6b70e741b53dc8a85b56e7e6be66');
INSERT INTO gateway_audit.records VALUES (-219902870373695, 'renewal:1', '\xb0e6cca9c683b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'renewal:1', '\xb0e6cca9c683b20600');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'renewal:1', '\xb0e6cca9c683b20600');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'renewal:1', '\xb0e6cca9c683b20600');
INSERT INTO gateway_audit.segments VALUES ('forwarded:1', 1798861961262135, 1798861999319327, 16551);
INSERT INTO gateway_audit.segments VALUES ('unchanged:1', 1798861961477176, 1798862001531922, 5447);
INSERT INTO gateway_audit.segments VALUES ('ownership:1', 1798861961455996, 1798862001519025, 5981);
INSERT INTO gateway_audit.segments VALUES ('renewal:1', 1798862001510808, 1798862001510808, 774);
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 03:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 2, 0, 0, 7, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 03:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 0, 0, 0, 'key', 'oauth-client');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 03:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 2, 1, 1, 6, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 03:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 3, 0, 1, 0, 0, 0, 'address', '127.0.0.1');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 03:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 4, 0, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 03:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 03:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 03:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 03:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 0, 0, 0, 10, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-02 00:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 2, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-02 00:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-02 00:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-02 00:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-02 00:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-02 00:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-02 00:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 10, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-02 03:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 2, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-02 03:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-02 03:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-02 03:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-02 03:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-02 03:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-02 03:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 10, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 2, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 10, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_periods VALUES ('month', '2027-01-01 00:00:00+00', 22, 2, 4, 24, 1, 1680, 11);
INSERT INTO gateway_audit.usage_periods VALUES ('day', '2027-01-02 00:00:00+00', 22, 2, 4, 24, 1, 1680, 11);
INSERT INTO gateway_audit.usage_periods VALUES ('hour', '2027-01-02 03:00:00+00', 22, 2, 4, 24, 1, 3669, 11);
INSERT INTO gateway_audit.usage_writers VALUES ('PUMIUGO52DTJ534KO35AYUVKMV', 11, '2027-01-02 03:53:21.542309+00');
INSERT INTO gateway_locks.additions VALUES ('days', 1, '2027-01-02 03:52:40.70408+00');
INSERT INTO gateway_locks.additions VALUES ('lines', 1, '2027-01-02 03:52:40.70408+00');
INSERT INTO gateway_locks.additions VALUES ('windows', 1, '2027-01-02 03:52:40.70408+00');
INSERT INTO gateway_locks.days VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2027-01-02 00:00:00+00', 1);
INSERT INTO gateway_locks.days VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2027-01-02 00:00:00+00', 3);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'KKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKK', 'd2747bbd-3e72-41d4-8ccd-98a76f8f061c', 1798861961448665, '2027-01-02 04:52:41.448+00', '2027-01-02 03:52:41.448+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'migration', 'c72ef969-c873-4b37-a0dc-0ef21873990a', 1798861961458080, '2027-04-02 03:52:41.458+00', '2027-01-02 03:52:41.458+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('7b245b59-e93c-4c8e-8164-c3789a74b54a', 'report:7', 'e2fb7fed-ca4f-4e94-88d1-8e6d210d3699', 1798861961472769, '2027-01-02 04:02:41.472+00', '2027-01-02 03:52:41.472+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'nightly.done', '403c4c8a-de59-4977-868d-94f446e42a3c', 1798861961533326, '2027-01-02 15:52:41.533+00', '2027-01-02 03:52:41.533+00', 'cron-3 pid 4711 (started 2027-01-02T03:52:41.478Z)', false);
INSERT INTO gateway_locks.leases VALUES ('bdb84dd6-2968-4811-9b5b-1608b5e23432', 'sync:sk-lockgw_cOOkddHHisYlnyXPqPh0s0fdOiSLGNGX2OzkiD', '59f56764-f37f-4930-ab9e-b34153046df4', 1798861961577279, '2027-01-02 04:02:41.577+00', '2027-01-02 03:52:41.577+00', 'worker sk-lockgw_cOOkddHHisYlnyXPqPh0s0fdOiSLGNGX2OzkiD', false);
INSERT INTO gateway_locks.leases VALUES ('354e03cf-28dc-46c7-b334-140c1503c9dc', 'cleanup', '427c98c6-d1d5-481a-8e68-f7275c8d67c6', 1798861961551850, '2027-01-02 04:52:41.551+00', '2027-01-02 03:52:41.551+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'report:7', '8b0ce2a9-3480-4211-878f-a7735f9c5655', 1798861961468020, '2027-01-02 04:02:41.468+00', '2027-01-02 03:52:41.468+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.lines VALUES ('354e03cf-28dc-46c7-b334-140c1503c9dc', 'cleanup', '\x01000001783bc281427a2d4873c05000000000003363343364313139336562393031643403427a2d4873c0100043199038c0e3bcdc783bc2810000', '2027-01-02 03:53:47.241+00');
INSERT INTO gateway_locks.lines VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'report:7', '\x01000001783bc281427a2d48859e3000000000033062373831353562623365616333653700427a2d488a3d500043199038c9e31904783bc28100003464313564343063353931663962643500427a2d488a63b00043199038ca08700c783bc28100006563363237303465613739393666613300427a2d488a9d400043199038ca40a7f0783bc2810000', '2027-01-02 03:55:20.892+00');
INSERT INTO gateway_locks.migrations VALUES (1, '2027-01-02 03:52:40.70408+00');
INSERT INTO gateway_locks.projects VALUES ('7b245b59-e93c-4c8e-8164-c3789a74b54a', 1798861961472769, 1, '2027-01-02 03:52:40.4758+00', '2027-01-02 03:52:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff01f9', 1798862030842002, 0, '2027-01-02 03:53:49.846884+00', '2027-01-02 03:53:00+00', 12, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('0101c216-d541-4b79-a3d4-397e6053b7d6', 0, 0, '2027-01-02 03:53:18.305392+00', '1970-01-01 00:00:00+00', 0, 0, '2027-01-02 03:53:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('354e03cf-28dc-46c7-b334-140c1503c9dc', 1798862001503970, 1, '2027-01-02 03:53:53.602644+00', '2027-01-02 03:53:00+00', 4, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('bdb84dd6-2968-4811-9b5b-1608b5e23432', 1798861961591367, 1, '2027-01-02 03:53:53.602644+00', '2027-01-02 03:53:00+00', 0, 0, '2027-01-02 03:52:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 1798861961533326, 4, '2027-01-02 03:53:54.427032+00', '2027-01-02 03:53:00+00', 3, 0, '2027-01-02 03:52:00+00', 0, 0);
INSERT INTO gateway_locks.windows VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 3600, 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2027-01-02 04:00:00+00', 1);
INSERT INTO gateway_locks.windows VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 3600, 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2027-01-02 04:00:00+00', 3);
INSERT INTO gateway_locks.windows VALUES ('0101c216-d541-4b79-a3d4-397e6053b7d6', 43200, '30bb5746-c783-a528-e3cc-7d45af494d06', '2027-01-02 12:00:00+00', 2);
INSERT INTO gateway_locks.windows VALUES ('0101c216-d541-4b79-a3d4-397e6053b7d6', 3600, '00000000-0000-0000-0000-000000000000', '2027-01-02 04:00:00+00', 4);
INSERT INTO gateway_registry.changes VALUES (1, 'fe36e8e8-c48d-43bd-b36e-518a926f43c1', '2027-01-02 03:52:41.242+00', '0c1e7732-cac9-465d-b281-8f7c683a9f24', 'signup-1', '187eaf90-f12d-49b8-beb9-237fc9b82669', '', '{"billing_day":17,"burst":20,"concurrent_requests":5,"credits_per_minute":1000,"locks_per_minute":2400,"name":"acme","plan":"pro","requests_per_day":1000000000000,"requests_per_hour":9000,"requests_per_minute":600,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (2, 'ff993db7-4c44-47f9-9fd3-014971e4aeec', '2027-01-02 03:52:41.264+00', '3b0316d2-5840-43ea-abc0-189d6f3d7932', 'signup-1', '187eaf90-f12d-49b8-beb9-237fc9b82669', 'key_76a40a28e4022440', '{"sha256":"76a40a28e4022440eaf6b1f081af9b70e8d8ab1801f9f5bbd4de13750668e51a","label":"server","last_four":"****","role":"service_role","permissions":["orders","locks.manage"]}');
INSERT INTO gateway_registry.changes VALUES (3, 'ee97c037-f9b6-44cc-a430-4d9af8277a1e', '2027-01-02 03:52:41.285+00', 'a1850501-3a48-4f8b-86b6-c03684b813ee', 'signup-1', '187eaf90-f12d-49b8-beb9-237fc9b82669', 'key_c9ea0a8fd5e35178', '{"sha256":"c9ea0a8fd5e3517840064c4716e7bcdd26c436bc45a8a5b97ea54975159069e6","last_four":"Az5P","role":"anon","expires_at":"2112-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (4, 'bff294f9-553a-4dac-9fcb-bfbd3299da4b', '2027-01-02 03:52:41.294+00', '99b8ef69-2421-4309-9c60-02a3d7f0b194', 'signup-1', '187eaf90-f12d-49b8-beb9-237fc9b82669', 'key_197e575408f574dc', '{"sha256":"197e575408f574dc22d0e28e0853c873a21c93b5197f8e98a35772e5fb6d768c","label":"leaked","last_four":"zkiD","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (5, '6648fd00-8c87-426f-9c7a-a22f4d11cde6', '2027-01-02 03:52:41.307+00', '502053c0-076e-41eb-83a7-4ded5c6b14ea', 'signup-1', '187eaf90-f12d-49b8-beb9-237fc9b82669', 'key_197e575408f574dc', '{"sha256":"197e575408f574dc22d0e28e0853c873a21c93b5197f8e98a35772e5fb6d768c","label":"leaked","last_four":"zkiD","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (6, '9ea77875-b159-49b6-a116-dfff0e22258c', '2027-01-02 03:52:41.317+00', '636b6dc0-4943-4d1a-b76c-ecce7e4677d9', 'signup-1', '187eaf90-f12d-49b8-beb9-237fc9b82669', 'key_6c3d2e10ed709e46', '{"sha256":"6c3d2e10ed709e4642534d8d87bc09e128ca520b27993e797468374b683dd7f5","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (7, 'c25faec1-b4ef-4a93-9bec-f3e59f0b1837', '2027-01-02 03:52:41.328+00', 'c8133ecc-ae0e-4b77-b6c0-d4b493c99107', 'signup-1', '187eaf90-f12d-49b8-beb9-237fc9b82669', 'key_6c3d2e10ed709e46', '{"sha256":"6c3d2e10ed709e4642534d8d87bc09e128ca520b27993e797468374b683dd7f5","last_four":"****","role":"service_role","expires_at":"2020-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (8, '5198eef4-108b-40b7-bdd6-ac2a8b80e398', '2027-01-02 03:52:41.341+00', '22df8d98-3378-4146-92ea-ddb5760708c7', 'signup-1', '187eaf90-f12d-49b8-beb9-237fc9b82669', 'deploy-1', '{"revoked":true,"signed":true}');
INSERT INTO gateway_registry.changes VALUES (9, '1c6a947c-b709-4ca6-bb1e-ba91925c82d8', '2027-01-02 03:52:41.359+00', '30c9921b-9b41-4450-aaae-fd04ad15f72f', 'signup-1', 'ef5fefe3-c619-4576-b4ff-350aa88bbda9', '', '{"name":"gone","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (10, '65719390-89a2-49f8-98e1-94eeb0798faa', '2027-01-02 03:52:41.369+00', '65dc9976-2712-40c3-abfb-b47738a4001a', 'signup-1', 'ef5fefe3-c619-4576-b4ff-350aa88bbda9', 'key_7f1566407873e67b', '{"sha256":"7f1566407873e67b130255383ac4ad17daa6710c4e4f59926469e2e6f20071a5","last_four":"xQuo","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (11, '3e0768bf-0510-4eaf-8e22-3280e392acbe', '2027-01-02 03:52:41.375+00', '405e48da-134b-4487-841c-980e7e5fcfad', 'signup-1', 'ef5fefe3-c619-4576-b4ff-350aa88bbda9', '', '{"name":"gone","plan":"free","removed":true,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (12, 'cf5e7a73-0ba1-4382-bf88-e5920b958d56', '2027-01-02 03:52:41.375+00', '405e48da-134b-4487-841c-980e7e5fcfad', 'signup-1', 'ef5fefe3-c619-4576-b4ff-350aa88bbda9', 'key_7f1566407873e67b', '{"sha256":"7f1566407873e67b130255383ac4ad17daa6710c4e4f59926469e2e6f20071a5","last_four":"xQuo","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (13, '8cd270d6-267f-4d57-8af3-2e20716e42e3', '2027-01-02 03:52:41.392+00', 'ff69031e-8507-490d-97fa-f1ee2a764bd8', 'signup-1', '4fae9352-ad89-45f6-9699-5404cca24eab', '', '{"name":"unpaid","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (14, '6ac713a7-eb48-4e98-a347-7e0dd7c26fab', '2027-01-02 03:52:41.398+00', '6d543167-7d1b-4751-a4d3-94a7c27492b5', 'signup-1', '4fae9352-ad89-45f6-9699-5404cca24eab', 'key_d671b59ed340f863', '{"sha256":"d671b59ed340f8637fed8dc682da4c7b3d469a4bfecf5270300d7f4ae5986155","last_four":"A7Ti","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (15, 'cc596979-6875-4dae-ad93-e360767a19cc', '2027-01-02 03:52:41.405+00', 'a6b6fe21-0365-4328-b968-989d94519329', 'signup-1', '4fae9352-ad89-45f6-9699-5404cca24eab', '', '{"name":"unpaid","plan":"free","suspended":"fully"}');
INSERT INTO gateway_registry.migrations VALUES (1, '2027-01-02 03:52:40.795967+00');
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
