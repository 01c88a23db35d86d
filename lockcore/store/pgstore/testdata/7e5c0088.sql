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
INSERT INTO gateway_audit.additions VALUES ('history', 1, '2026-12-31 06:23:18.031273+00');
INSERT INTO gateway_audit.additions VALUES ('history', 2, '2026-12-31 06:23:18.031273+00');
INSERT INTO gateway_audit.additions VALUES ('lists', 1, '2026-12-31 06:23:18.031273+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 1, '2026-12-31 06:23:18.031273+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 2, '2026-12-31 06:23:18.031273+00');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'store', 'origin', '{"began":"2026-12-31T06:23:18.084783289Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '981492e3-1712-4b2f-8081-5c4498588879', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T06:23:18.227Z","last_used":"2026-12-31T06:23:18.263Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '6b2e6fa5-a206-4688-9857-5ee1d5c58750', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T06:23:18.233Z","last_used":"2026-12-31T06:23:18.268Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '981492e3-1712-4b2f-8081-5c4498588879', 'leaked', '{"role":"service_role","permissions":["*"],"revoked":true,"first_used":"2026-12-31T06:23:18.264Z","last_used":"2026-12-31T06:23:18.264Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'e27f1729-0c63-45c5-9d99-0ec2867a3f42', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T06:23:19.487Z","last_used":"2026-12-31T06:23:20.097Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T06:23:18.242Z","last_used":"2026-12-31T06:23:18.246Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '981492e3-1712-4b2f-8081-5c4498588879', 'website', '{"role":"anon","first_used":"2026-12-31T06:23:18.247Z","last_used":"2026-12-31T06:23:18.258Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 'oauth-client', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T06:23:18.269Z","last_used":"2026-12-31T06:23:18.269Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T06:23:18.27Z","last_used":"2026-12-31T06:23:18.291Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '5ace400f-9974-4233-8336-bc2d8307d9d6', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T06:23:20.701Z","last_used":"2026-12-31T06:23:21.909Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'c9e941b3-eb64-46a3-8656-7749a9edcd62', 'signup-1', '{"role":"service_role","permissions":["registry.manage"],"first_used":"2026-12-31T06:23:18.149Z","last_used":"2026-12-31T06:23:18.218Z"}');
INSERT INTO gateway_audit.lists VALUES ('admitted', 'all', 'credentials', '[{"project_id":"ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e","hash":"5052466484517963581","used":1798698198},{"project_id":"981492e3-1712-4b2f-8081-5c4498588879","hash":"6810159181636203602","used":1798698198,"public":true},{"project_id":"5ace400f-9974-4233-8336-bc2d8307d9d6","hash":"9062422178045207991","used":1798698198},{"project_id":"981492e3-1712-4b2f-8081-5c4498588879","hash":"9490650188491604312","used":1798698198},{"project_id":"6b2e6fa5-a206-4688-9857-5ee1d5c58750","hash":"10414793443827208406","used":1798698198},{"project_id":"e27f1729-0c63-45c5-9d99-0ec2867a3f42","hash":"12033603318086101188","used":1798698198},{"project_id":"8339dfe6-3945-4c0c-a49c-daa988bc5ad7","hash":"13375060999337314977","used":1798698198},{"project_id":"8339dfe6-3945-4c0c-a49c-daa988bc5ad7","hash":"13865952012565066070","used":1798698198}]');
INSERT INTO gateway_audit.lists VALUES ('registry_receipts', 'all', 'receipts', '{"receipts":[{"number":15,"stamp":"dc2cb7b4-cbd3-4e7b-a777-bffcfc970aef","time":"2026-12-31T06:23:18.212Z"}]}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 'cleanup', '{"first_attempt":"2026-12-31T06:23:18.246Z","overdue_seconds":230400,"overdue_set":"2026-12-31T06:23:18.246Z","start":{"started_at":"2026-12-31T06:23:18.246Z","worker":"cron-3 pid 4711","owner":"f5e218a5667f7fc1","expires_at":"2026-12-31T07:23:18.246Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '981492e3-1712-4b2f-8081-5c4498588879', 'nightly', '{"first_attempt":"2026-12-31T06:23:18.237Z","overdue_seconds":129600,"overdue_set":"2026-12-31T06:23:18.239Z","last_success":{"worker":"cron-3 pid 4711","started_at":"2026-12-31T06:23:18.237Z","ended_at":"2026-12-31T06:23:18.239Z","duration_seconds":0.002},"period_seconds":43200,"start":{"started_at":"2026-12-31T06:23:18.237Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 'backup', '{"first_attempt":"2026-12-31T06:23:18.242Z","overdue_seconds":129600,"overdue_set":"2026-12-31T06:23:18.245Z","last_failure":{"worker":"cron-3 pid 4711","started_at":"2026-12-31T06:23:18.242Z","ended_at":"2026-12-31T06:23:18.245Z","reason":"exit code 1","duration_seconds":0.003},"start":{"started_at":"2026-12-31T06:23:18.242Z"}}');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'gateway', 'JFUMX3LAZJTPSQNUL2C7BH4CZZ', '{"gateway":"gateway-24042","reported":"2026-12-31T06:24:18.029021284Z","written":"2026-12-31T06:24:18.02840298Z"}');
INSERT INTO gateway_audit.lists VALUES ('gateways', 'all', 'CSVD5RJBVOKGYBRB7VRCKCYQSA', '{"name":"gateway-24042","version":"0.15.0-dev.g7e5c008","policy_version":"6ef26a2562d3","warnings":["requests were billed an estimate in the last five minutes, on /chat (lowered_number): a stream reported a number and later a lower one, and the higher one was billed; have the API send only true totals, or sell another endpoint","requests were billed an estimate in the last five minutes, on /answer (no_number): a response had no whole number in its cost field; check the route''s cost_field, and have the API send its usage in every response, uncompressed. An OpenAI-style chat stream needs stream_options.include_usage","a key with a scope but no list of permissions was used in the last 15 minutes: OAuth''s scope claims (scope, scp) don''t limit a service-role key, so it has all permissions; add permissions to its claims or, if its issuer is in the policy, to that issuer''s rule. The service log has its project and id"],"problem_count":0,"failing_instances":[],"failing_issuers":[],"problems":[],"secret_fingerprints":["5bb3038c"],"registry_change":15,"open_streams":1,"started_at":"2026-12-31T06:23:18.084Z","reported_at":"2026-12-31T06:24:22.086Z","uptime_seconds":64,"silent":false,"has_usage_heartbeat":true}');
INSERT INTO gateway_audit.migrations VALUES (1, '2026-12-31 06:23:18.031273+00');
INSERT INTO gateway_audit.notes VALUES ('inherited', '32');
INSERT INTO gateway_audit.notes VALUES ('unindexed', '1798698198085278');
INSERT INTO gateway_audit.notes VALUES ('gateway:PYU5E4MPYTMURAFB5OTBVLCB6Y:ids', '61 1798698258277518 1798698270525154 gateway-24042');
INSERT INTO gateway_audit.records VALUES (1798698198273578, 'forwarded:1', '\x28b52ffd6501f733b53c005a8bcc1426208b0674c0328e363f66882ad3209b9098e026ed844033882dd9cbc826a9f79061014203180644012b014c01cd6fa74c3af616725ba66332c9ca3495562e5ceeb8b861381cb1b9cfb0a2a4000116082081919cb75ceab8a3fd38baf4c59d7e7c920ff274e5397473b938cc6654649336d094b71e4a67b3691426e9384e6aaaf7ce11adc0ea1a66999c113e27d70c26fc8305042c408001040cc03a8ab59194f34f2ee284b89bc93826610fa6dc826545186db56ce830bc7bf775ea18d93f539d9254e30619a3a9f7678c2c305bb9cb167189917c6d57fa2b4d5e9ff4459186559f9354c5222126fc83050a20d097656368dea952954750a9f39c4e72d22f2aa94137421c8008142e2bcf8a2aaad8cb1a459a8d415a1bcb6d1bb2834de73aa95c915c8d0e4b5f00b180810426242220181a7cc2e8414284060c10a7a6986fefdc251dca84ae49a9e40989657f175c661b9d56b02de02d682d604867a446dedaf6cd0fa631dea98c24e56826c471f2c90811dc41b1dd622647eb140f3aa1b1daf46793469941bc868cc75b5d9a585b07fbb178e9113a364cef9564594e6cc50ee3da28aa2ef3ba875d1533780cef95439deaf43a92907411a95f2dd69745a9756ea7dda9ba719ae7d06167225592caf1426668e6ce6b72aad9b97bee30a2864c69dae45a9206f9a5ace3d89799c9bbad75cf8370dde1d742278d93d94a3227464b4eb9378f2cee9394173c7e5ee8de08958d24ab2feac25b4a3d8fdbd15887dcc694720da7ed42e8f0938a2149dd5776d47572b25e575d59d6959227d554dc08b1d1a425e79079d99136cba3b8bcea5d4553eacce33015bb537726fd2945c5dd4b1bd256609999416ed5895377132aff49aa7e08ef8e7790dd2c6cecb2c5a2ddef65c87036b9b1a423659041fbd1fc7a5a9cd104878687378dd7b5156aa97d6ec9b12af3344e13c21f4906bb681869736c71aba831ae926f51f3c9f31132b00d99c184bc5cd25125343c89e1ffd62d4aab0a1ba36a3430f869cd1e77aa799ac4bbce529b359973925cf5298b9ef36db34d8af8078521c27a8bcaacc24626fe41c201b7574b7fcb0e22927287b62021f39e74c790f2b48ffca130c10d83c43f30806090f886062f0a0b0a110c10181a1414988f6080c0d0c0e0233c713976b918b3418e652321e463dab424f2bdf465bcbf3bf7766168bb234faf75d558d9dba21a4cc8f89398092167df3c7a9d5dd41a16773b7647e2b863254f695339924e2593e326d57951db676b9a2a6c017dc303047fe01bb8826b2c6c410102028371550c345b50808860c06dcb8505dfc01f223844f08f608020ef402f330feecc32c8b898ce91a4b335c2bf4ee31e75d89b576dd7eea58c74aa4ca6644b32c54c25cd2995e3360bae6f10bcc59d8392f087787c373c5a6a8b08d9a62497e4954e765ecb3186b112b9f60b7914a36491d0f8725a3b49cda78477fd9ae5907850c5abc2ce1c44487087353e0a616e7743a5d3a954491ad948fac734229b6a2676297c8ca71b6248bdcf44d093f2b813562188a730984f14d597a8dcbdec65484aa9927a722d26623449d795b0f0d829bcb788c93b16cfdc0d7b7e46725284f07c12fa3df56163d4375175ec1ddbb19a9a9167c5cab89d120b21cd4d4a368490bff9942b6e7e7d99befe82ae6e12c9eec0737d487ef144848282ffc451585088e00d0f0a0ab0b628362eca164024de241c6a2c8f328cfd0fdac14dcc9aa4754ec38ffe111dabdb9c9aaaa68771347b54b4309566d2292cfa52fde4a4dd2914e61f3834f0890410ee408209ff200104838388040be6231ebe144f10e17080c28242040708ff04040c09070711123c82042bf30ffc1b183780f8a0f12032c819c40800840008080ee04200086a6806d75fa05a62f37220019d64811b555e79ac5ecbbf99833c733273c12cd3a8fed9c93dc83c0df096721e8e4e7c117ac788dfa52b5033894bcc11707f6f76e9c27c65b113bcad2098ccce106fe54219f4c5ee8c8312e36392bc541c3bd445a981bee4142ebaf976844ac251ae280b0ba9658ec305b0d5d3d238dc9c24b91b69eece9636864de5839865340aca9173d15ced264efc969517234cd94b907065184aefcede4eedf40e8da9dc9aaff072f22837fd4973a3706a25d001f43ad231ba81301e41cd74f09bf6a4575cb53a7aa7141e49604434429c8f64bbbe73d2acd38d0f86b215d92a235a92ca8b685424e7f3271a7479fa2e6a373b0279e0bd9f0cbea70f4c0cd1cc94707262c62538c94cb44411343a4e9de085b3569a1aa5cfa8ec1984185b4b4feecc31ba99e330760eabb92d287a263a56b23a94acb121cbe0b0433de4cdf9ea0a4af7648ceec535f74692e575deb07f67ae7a92a82d899d5e4091394a8802e35324c9432e426a182e0a94587cec4589aeab0b7883b53c726904c51408311c5394b8f59bebe12c0892a54071c737812a4d08701e02d9ab1c9381921565c34b79928291c20a0596187e55897c572a286c13aea442d230b1484d82141428103125b50e038f748a71c148318caa804931eeaab8f1456ad26823e995b8d35da0ad403d1a3549513723c841571132256ac6258aa7469a9554ed8aa6c4a127126850a022b82a69ce5311ae2d290e55a2590f2f15e2ef37f89398c8f5624aa251c177d7fb57e8ce05ee3a18d09c9218f92291c209b37113eca3897a4e95f073a8f643a3eeb401e74567c7');
INSERT INTO gateway_audit.records VALUES (-277939015460250, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-275708387841370, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-269088965307679, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-245116484929356, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-235803942912892, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-229817948016751, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-227119443649801, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-226344422383476, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-224121294582597, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-205219925922286, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-203451880104813, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-191699829325944, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-183197328508396, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-176369781827067, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-162246254757654, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-155464884207515, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-140206670449130, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-139793325052788, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-131805565980330, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-125187964627224, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-122606988351170, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-120297698225625, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-98101833748991, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-93047029570202, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-91423323235371, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-88280699580527, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-82870446516322, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-80351780522096, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-59868928564887, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-58840433578593, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-56764025099534, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-53786466466136, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-52937468376837, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-49721121789251, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-44351593418949, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-37060088115476, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-23850930767672, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-18516604752008, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (-2187918292764, 'forwarded:1', '\xd4b8d4f281fab106e8af0d');
INSERT INTO gateway_audit.records VALUES (1798698198247451, 'ownership:1', '\x28b52ffd6501a41205180012f57f1e506d61070874bcd123030f121191a0293b5d9fec26bb13868223b39ca707e797acadcd9a6c52a7665ee287681303410ae6acad915379a396cd8f5fa4d38bdbb41c912953d870da4fc3546890d4b779ad6a100d4296966c2934fdf5c4b5528d151b93767c7afb50731f15f57e09d2b754127b373740241852fa9035c5fd0939655e4919335aab9fc5289dcf743c4fd4b20719fb262e74fa0b0f691d132ee2a6d516717f61ab68b6b0e2405008280e3a081903e1a060281e14201cd0a3a0381074f5323f6597d3e80553d72a7a75aa161692aa18730c3149ffb45391c166dfd9483bfd15add13b5142e1e1c0a0c1a0b7a6dbde86b021556b5246c85762d12207914ac20793131e9e3a9eea9573c60a325c2e048b6dfb9a3d87d056af7fb9b3161b925a921861e1bee4eb3c3fc8a021460b4d49b5315ac5d82af1cb329ac44bcc64b0e162a29ebd63fd9cb0cb1ed38c8787a3013d96f9d1708fed9b47e3b9e54abc1cb1561afc6ac64e4647f9d092d3aa7d2d8dbbdb72b168d1654c8caca01a34169ef3f32c13cbabbf7bb92fc384942b6a699eaceb625e0f024c28504df116b6b045e3772fee5ad311fdcf9ffddbd8ef5a034ea321208bc1f130e59c4e448b6df17cc3030f94f070447cbbfbfaab9aad73f34a58b4f0fa2a11be9e7fdaad6f232efc18890c3682cbc22b4ee994d52fb807d59b7971522de3468a9cf783ce066f202003082198db0046237927428958840bb56a3299590045eb138e0fd20ea61be8d410fe5c42928c1a25b3106b82948482230a8729fcc1e0200566cecd2b69202f8227754a985dae28188514d35b55afe8f82aa991d1279163b826a16d6e3a480011ac0a06546a087f250de445fc22132a3b8042725da5aa03718be3310d6743fc95349207613e39127325f830b1a4d3331b39afa591bc10360c0b352098315fa75c23183c9132c45f492379214ccc954d08249afa8c59b9213220b66124509c370f933a0e898f2b32a7871e6c286c780c41e5b1d60239246a8c710c331ecf91584d44573ee0e0c21ac6f994896ba190a8c511096bc654ab838cba6a05b5ce094c');
INSERT INTO gateway_audit.records VALUES (-263609014682609, 'ownership:1', '\xb6a0d1f281fab106ce9a02');
INSERT INTO gateway_audit.records VALUES (-226632814113177, 'ownership:1', '\xb6a0d1f281fab106ce9a02');
INSERT INTO gateway_audit.records VALUES (-222544863216848, 'ownership:1', '\xb6a0d1f281fab106ce9a02');
INSERT INTO gateway_audit.records VALUES (-213047424049670, 'ownership:1', '\xb6a0d1f281fab106ce9a02');
INSERT INTO gateway_audit.records VALUES (-207527446966166, 'ownership:1', '\xb6a0d1f281fab106ce9a02');
INSERT INTO gateway_audit.records VALUES (-194304918553491, 'ownership:1', '\xb6a0d1f281fab106ce9a02');
INSERT INTO gateway_audit.records VALUES (-190284436978145, 'ownership:1', '\xb6a0d1f281fab106ce9a02');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xb6a0d1f281fab106ce9a02');
INSERT INTO gateway_audit.records VALUES (-129059161275858, 'ownership:1', '\xb6a0d1f281fab106ce9a02');
INSERT INTO gateway_audit.records VALUES (-125187964627224, 'ownership:1', '\xb6a0d1f281fab106ce9a02');
INSERT INTO gateway_audit.records VALUES (-119360104299296, 'ownership:1', '\xb6a0d1f281fab106ce9a02');
INSERT INTO gateway_audit.records VALUES (-98101833748991, 'ownership:1', '\xb6a0d1f281fab106ce9a02');
INSERT INTO gateway_audit.records VALUES (-92491292196949, 'ownership:1', '\xb6a0d1f281fab106ce9a02');
INSERT INTO gateway_audit.records VALUES (-90336768364630, 'ownership:1', '\xb6a0d1f281fab106ce9a02');
INSERT INTO gateway_audit.records VALUES (-58840433578593, 'ownership:1', '\xb6a0d1f281fab106ce9a02');
INSERT INTO gateway_audit.records VALUES (-44571094001375, 'ownership:1', '\xb6a0d1f281fab106ce9a02');
INSERT INTO gateway_audit.records VALUES (-33030299099195, 'ownership:1', '\xb6a0d1f281fab106ce9a02');
INSERT INTO gateway_audit.records VALUES (-22355117136181, 'ownership:1', '\xb6a0d1f281fab106ce9a02');
INSERT INTO gateway_audit.records VALUES (-17052861481210, 'ownership:1', '\xb6a0d1f281fab106ce9a02');
INSERT INTO gateway_audit.records VALUES (-1980259371145, 'ownership:1', '\xb6a0d1f281fab106ce9a02');
INSERT INTO gateway_audit.records VALUES (1798698198241857, 'unchanged:1', '\x28b52ffd450001f2028d0a00029438205089d30120c2c7950696f3b89666d9b689ccec91ec25e1462f3fd7de55e3d41e8605bd5690f229ed84dcc7addc8be800c422cc3f1c7f3c00c8371c8ca2c0782808160dc6dfe96566c59db9283b466c0dae34bc3d4b8f9dc79dca978d329d37c9eb7b8dfd2737d64ebb95902df6dce6332c24cf3ffe8c44821b2489408289124f410a5216735139645eb1f83b897ffc3191de6d22cce20049d67038cb4ac4e78a494ca53617e70b1c070252cb6a51ccfd2b5bc56dcc9aa608dd9437fab8f4b653554285ef90f0a068e092e199368c2bb9773a4ee6cb6e989ab6ee97edb230481903250080485788c1e305b6ea620820310b6ff05c240a5ccc4091dc615349e82de8914b142c5e1d582cb8a458c88407e98daf990ff0477cbb9222e3c5fbf1dfe59477ad9021ee2e757e4907b9270613af810d2fa422251e66d798de0e415a172d3c5dee35b8f3a0da1e64d42d2b15f81256');
INSERT INTO gateway_audit.records VALUES (-273785709495023, 'unchanged:1', '\x82c9d0f281fab1068c4d');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\x82c9d0f281fab1068c4d');
INSERT INTO gateway_audit.records VALUES (-152457354164958, 'unchanged:1', '\x82c9d0f281fab1068c4d');
INSERT INTO gateway_audit.records VALUES (-135337004273824, 'unchanged:1', '\x82c9d0f281fab1068c4d');
INSERT INTO gateway_audit.records VALUES (-125187964627224, 'unchanged:1', '\x82c9d0f281fab1068c4d');
INSERT INTO gateway_audit.records VALUES (-58840433578593, 'unchanged:1', '\x82c9d0f281fab1068c4d');
INSERT INTO gateway_audit.records VALUES (-11471730864216, 'unchanged:1', '\x82c9d0f281fab1068c4d');
INSERT INTO gateway_audit.records VALUES (1798698198290044, 'forwarded:1', '\x28b52ffd6501c2048d0b0072943a1e6067eb0094155bbd69d48a456569066e083a30b2bd2929d1b5a14b828145dae8b4f21b5c499c89903b44dd3d750f61e44716ae7b8d6b7ba143bbeed55328060449823086510c92c5702c0e8903c214ccc0eab1bc72288eee3cecfe17be6c27c612b1aef4ca9b6aca583374ab18beafc65ceb10b5cac61c20c1e4d1007c849270843778c1248b620c53e008c514124a470da3481cdbd9cb890fda4d358c627160c5b40d3d79f2a8d581b6f82b9627589283e777e5975aaa4404510c1bd946cf76d4f7a93de7105b8bb1dab3d4e035520a28e32aa696bd729df3aac48798e1ca6f54ed2974fcb4a16601302050421100383e8ae8dd48d811019080e7c425e4ecf8dd395694388c1f472ca00ae16f7faf51fe88cb6cbeaa1a51821950a4d8e381ed8e9dea20afb4912f22c0d647f16d9e7a64fc0fdedec0586f8cb68dffa4dfd489908953cb9d31713681f0a5618909d68b399c3057b56ab6d8d65946213b825a890a4f73afc1f3a0da838c3a6c05a749ecd1');
INSERT INTO gateway_audit.records VALUES (-214486307210051, 'forwarded:1', '\xf8b9d6f281fab1068aa701');
INSERT INTO gateway_audit.records VALUES (-178135249821729, 'forwarded:1', '\xf8b9d6f281fab1068aa701');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xf8b9d6f281fab1068aa701');
INSERT INTO gateway_audit.records VALUES (-88280699580527, 'forwarded:1', '\xf8b9d6f281fab1068aa701');
INSERT INTO gateway_audit.records VALUES (-54743713819195, 'forwarded:1', '\xf8b9d6f281fab1068aa701');
INSERT INTO gateway_audit.records VALUES (1798698199494500, 'forwarded:1', '\x28b52ffd65014906750d00221b491e70476dee43686b3ef0154290902df602005e27255166869efcee7fac29028ad0a4a23459687478335bb3f9227e5a9ad7d4fd1e7d6fe1c163959c50ff13280b72b05f3c71581a6f581a8b7510b415d3e451c5c1118c42f7b6fa52debc9eb4be4e5e5df2bad7c87aec79ada3898fe15db3881c8de5c05e59ca1734149edbd439a95c7fae9bf5a185f634ad739d8c8df315769ec36a4d9fd6582e66a4aeb7e97e2d617bc9589fea4aee4c8083e3182cdc231809377801271c0b85712087c2118c83b02a996c44e468240cb96713f19a6d44dc8560f189c362d883941b174173cc319cb8280b86c12b3fa02c0a5edf515b5a87cf2509f76d927b7ed60fdba7d518d33c99123b8d424413492700f5122ff152c9cc9c33ed35b2e4b8257baab21d2257ab9c05332090c20108540321f5482a59a358ba0de4a611a4407637509c370fe6e656bc839ba433887151181e570a29d03b9a2cfc05d849089d44d3cc80779ceb8d5203718580f4317b621e00bba1e0e0031a78f68d0118e365c7375e22b0c2b129884f2f9b483053d1834e56398bcb2753d6da6cb9ed338c4ac608721515a2c63d099907d53ec8a81b56d06a95f9');
INSERT INTO gateway_audit.records VALUES (-264500518618758, 'forwarded:1', '\xc8bde9f381fab106f68801');
INSERT INTO gateway_audit.records VALUES (-209000329681922, 'forwarded:1', '\xc8bde9f381fab106f68801');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xc8bde9f381fab106f68801');
INSERT INTO gateway_audit.records VALUES (-125759468580980, 'forwarded:1', '\xc8bde9f381fab106f68801');
INSERT INTO gateway_audit.records VALUES (-88280699580527, 'forwarded:1', '\xc8bde9f381fab106f68801');
INSERT INTO gateway_audit.records VALUES (-45088629055226, 'forwarded:1', '\xc8bde9f381fab106f68801');
INSERT INTO gateway_audit.records VALUES (-6374997822901, 'forwarded:1', '\xc8bde9f381fab106f68801');
INSERT INTO gateway_audit.records VALUES (1798698200099616, 'forwarded:1', '\x28b52ffd450001af023d0a00d2d3391f70a775e0312adaa846649aaf4a6229d35b5538a2b51851666cd5ec7fac29020009ac17da762093b42ae2e803ce50bef904c260441f7008d3eda53c218e29cabe3fd77385445ea974aa95f4b76f0f3f0012dea089ed281f9d5922fc2442843bc5763bf1f030811f110aa7d8662869b70399c4e011114f716c42dc0e64928f088524c26679a7384b812b873fc551b446bea180f18317f0e2b052c51a97b4d8aab64891a2c56b349f80076f9ea0412458bde4ab1176afc998c2f27087cad44e93f1dab7f88fb4bcb89922e596b8b5066c4adeecc4cfd5eeb74b9c2fb9e7afab74ab9b0be1d507fb1f00178443a172061e20225d2b50c4960df02faca1c97112934750415a08f857feab1b9942baec0e1eba06562c83d1ad0f5809705bee16efc41ec62d6e422e4f67d5c40b4a69864c2cc02419c875a342d4e59e843b0faaed4146ddb202de838304');
INSERT INTO gateway_audit.records VALUES (-264500518618758, 'forwarded:1', '\xc0acb3f481fab106a034');
INSERT INTO gateway_audit.records VALUES (-261125174177812, 'forwarded:1', '\xc0acb3f481fab106a034');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xc0acb3f481fab106a034');
INSERT INTO gateway_audit.records VALUES (-45088629055226, 'forwarded:1', '\xc0acb3f481fab106a034');
INSERT INTO gateway_audit.records VALUES (1798698200703037, 'forwarded:1', '\x28b52ffd450001c302150b0092953d1e6049ea805863bd1a8ad0fd1b86743b0c2a08d234392d65b0351710283811000b0c2d66b87b136450ed59b0dfa1e99ca5e7b4ab2bc634eefa3f87f8ac46cb1ca3a7dee32c5ffaef98a273b8ae955cd1aa65f518c0c21f24b315f8d3219029df9832f14ae1aa9559f0d2903f158e522846a637b52211c6c1cdc42c45b3e95624c2f8a970185326482c45410c1c2cf85294356cd03f18205cc20bb8a2b4aff736b722277214636f6cd6ac51cdd30d3c03fce4111207c374032f79822481d01e8f5369f5fb55c62053f490eb496f95b5e2a8fa57af52bcabcc763bddd206f0d1664deece7a0c2efbf4aae23b74bdbb3e4f505de4c8c8a124002e8413e2220356390373109182c98185b3999aff8a617105e1d2b299f9f5829824304e3300268f8007d203b321e04fe9af6e5e0ae9af3bb8e71af8b00c16b73e6025606db92bbcdc6098ac6613f251133121136b31496673dda81075b927e1ce836a7b9051b7ac19215de0');
INSERT INTO gateway_audit.records VALUES (-264500518618758, 'forwarded:1', '\xfa80fdf481fab106d82c');
INSERT INTO gateway_audit.records VALUES (-261125174177812, 'forwarded:1', '\xfa80fdf481fab106d82c');
INSERT INTO gateway_audit.records VALUES (-176845485221553, 'forwarded:1', '\xfa80fdf481fab106d82c');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xfa80fdf481fab106d82c');
INSERT INTO gateway_audit.records VALUES (-4908795638647, 'forwarded:1', '\xfa80fdf481fab106d82c');
INSERT INTO gateway_audit.records VALUES (1798698201305943, 'forwarded:1', '\x28b52ffd450001a702a509001211321e6067eb0088b5e303034fd9b4c98c02241d06945b59111151c2aa4b82814f8403f5fe8b5b1ded4acb61d292875c4310a1d45f2db5ad275c9e323945487f231cec33130f6f39961717ce18cfeab03e338be128b48888c640480f33b3188e1717ee888b4281c6304aa22587670ca36701f215128666f0049a61d8d5599799252a9dd63adba3474fe28d6d00513c0205a2e09395246d9530e2f2bb5576b3a7a7b512aafa431a5a5dc4abb5cf326b66af01dbc99bbf10fab3ba56aef2bdb612b5f354ea3d9126dd84ac24001a84c3d322471b91810f8868403ab222c7cc7262c508aa821c62d982f77a704a1270a6198c924740416a08f8fbeed5e14921e87407b75c03ff95c1d2d607ac048c2d7775f71404932b9a303b935866c22064620126c940ae1b15a22ef724dc79506d0f32ea961566f8aeeb');
INSERT INTO gateway_audit.records VALUES (-176845485221553, 'forwarded:1', '\xaecdc6f581fab106c41f');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xaecdc6f581fab106c41f');
INSERT INTO gateway_audit.records VALUES (-135186741750361, 'forwarded:1', '\xaecdc6f581fab106c41f');
INSERT INTO gateway_audit.records VALUES (-4908795638647, 'forwarded:1', '\xaecdc6f581fab106c41f');
INSERT INTO gateway_audit.records VALUES (1798698201910743, 'forwarded:1', '\x28b52ffd450001ac02bd0900c251341e7045757011a9057f0055e29fa4560640a0f2565ba1b4449ef0eb7fddc40182c7224e7d965b0b8a056210dfa0303b5abcdebbe4d2abbfaaf4c425d91aec64885cba53fcbd37c1639d99a8780b6179d1d10cd2299d5567664910101f17d1209df42c334b82f0a2a311e2d23840839803e39de219c4e8d9413e0423f103aff088e1d6665d669678406a6db33d7af428def806a5f1021a0b0177cb29458963a5a523942442dcd96aad84aafd944f89ea56c9759d658698b9022c4ade74e8debdd43ec194527d7dea6f275cad52354d0af20f22001fc48df5ca104764e0052222302fad703153df593122ab20d758b6d0f88a6e943c020a5243c0df77af0e4f0a41a73bb8e51af8af0c96b63e6025606cb9abbba720985cd184d999c432130621130b30490672dda81075b927e1ce836a7b9051b7ac7a1df977');
INSERT INTO gateway_audit.records VALUES (-271492183777856, 'forwarded:1', '\xaeb790f681fab1069241');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xaeb790f681fab1069241');
INSERT INTO gateway_audit.records VALUES (-135186741750361, 'forwarded:1', '\xaeb790f681fab1069241');
INSERT INTO gateway_audit.records VALUES (-4908795638647, 'forwarded:1', '\xaeb790f681fab1069241');
INSERT INTO gateway_audit.records VALUES (1798698249022043, 'ownership:1', '\x28b52ffd65011c03950700528e26199027747b6c872aa49590c85aef0a542e239bdcc68a30ddd9095ac3b013095f771d229e92e7fc09a77a7732ba498fe4905e961bb1000701979567a3460d7286e34cb573ad3a8f7bb9c9ae19494219282020198ac393527fccaa7f8cce650c453918824361408aeb13cced5ee83b9dbe3e49b391d69cd2884cf23055ad465721afb025604867b4d96f65af95cf09cd71e2f2a462ecd45ee9654a1e0027101181f100c241204e039ed58bcd1c4841468601052927685e06d1f108e2e30b044709c4380482437f0d00e3d4e002fae555c0a57ce7bb5b12442f5d092f07b26b64715db41075b927e1ce836a7b9051b7aca1df617c');
INSERT INTO gateway_audit.records VALUES (-251121598533260, 'ownership:1', '\xb6a987a382fab106bc41');
INSERT INTO gateway_audit.records VALUES (-192904500293863, 'ownership:1', '\xb6a987a382fab106bc41');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xb6a987a382fab106bc41');
INSERT INTO gateway_audit.records VALUES (-98101833748991, 'ownership:1', '\xb6a987a382fab106bc41');
INSERT INTO gateway_audit.records VALUES (-33332992157767, 'ownership:1', '\xb6a987a382fab106bc41');
INSERT INTO gateway_audit.records VALUES (1798698249020266, 'renewal:1', '\x28b52ffd45000115010d0600524b20198017b6039c7ec58b14adbda547666e92ee263bef1c11d4bc30000701a8a678c4889182bd490e7dd795cf5cb19ddb8b31df1515d04081905518c717648fddbb8f9da62d15063a12c161181464f64fb71b83ea5d4dbdbdd6aa6771229067b67769f33e236e83e2c026705978c567db293dfb3aaa437cd731d6224e7fe1a63f8e19150010c4c715084e0f8891191048603835b8407e79157802c78defcc754bace7a52be0e500764db22e132b8400b96e5488badc9370e741b53dc8a85b5679607a46');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'renewal:1', '\xd48d87a382fab10600');
INSERT INTO gateway_audit.records VALUES (-98101833748991, 'renewal:1', '\xd48d87a382fab10600');
INSERT INTO gateway_audit.records VALUES (-37833840751886, 'renewal:1', '\xd48d87a382fab10600');
INSERT INTO gateway_audit.records VALUES (-33332992157767, 'renewal:1', '\xd48d87a382fab10600');
INSERT INTO gateway_audit.segments VALUES ('unchanged:1', 1798698198236923, 1798698198241857, 1263);
INSERT INTO gateway_audit.segments VALUES ('forwarded:1', 1798698198164022, 1798698201910743, 12872);
INSERT INTO gateway_audit.segments VALUES ('ownership:1', 1798698198229364, 1798698249022043, 4145);
INSERT INTO gateway_audit.segments VALUES ('renewal:1', 1798698249020266, 1798698249020266, 770);
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 06:00:00+00', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 1, 0, 0, 0, 0, 0, 'key', 'oauth-client');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 06:00:00+00', '6b2e6fa5-a206-4688-9857-5ee1d5c58750', 3, 0, 1, 1, 1, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 06:00:00+00', 'e27f1729-0c63-45c5-9d99-0ec2867a3f42', 4, 0, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 06:00:00+00', 'ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 4, 1, 1, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 06:00:00+00', '5ace400f-9974-4233-8336-bc2d8307d9d6', 3, 0, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 06:00:00+00', '981492e3-1712-4b2f-8081-5c4498588879', 2, 1, 1, 6, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 06:00:00+00', '981492e3-1712-4b2f-8081-5c4498588879', 3, 0, 1, 0, 0, 0, 'address', '127.0.0.1');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 06:00:00+00', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 0, 0, 0, 6, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', '6b2e6fa5-a206-4688-9857-5ee1d5c58750', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', 'e27f1729-0c63-45c5-9d99-0ec2867a3f42', 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', 'ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', '5ace400f-9974-4233-8336-bc2d8307d9d6', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', '981492e3-1712-4b2f-8081-5c4498588879', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 1, 0, 0, 6, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 06:00:00+00', '6b2e6fa5-a206-4688-9857-5ee1d5c58750', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 06:00:00+00', 'e27f1729-0c63-45c5-9d99-0ec2867a3f42', 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 06:00:00+00', 'ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 06:00:00+00', '5ace400f-9974-4233-8336-bc2d8307d9d6', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 06:00:00+00', '981492e3-1712-4b2f-8081-5c4498588879', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 06:00:00+00', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 1, 0, 0, 6, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '6b2e6fa5-a206-4688-9857-5ee1d5c58750', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', 'e27f1729-0c63-45c5-9d99-0ec2867a3f42', 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', 'ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '5ace400f-9974-4233-8336-bc2d8307d9d6', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '981492e3-1712-4b2f-8081-5c4498588879', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 1, 0, 0, 6, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_periods VALUES ('month', '2026-12-01 00:00:00+00', 20, 2, 4, 13, 1, 1440, 7);
INSERT INTO gateway_audit.usage_periods VALUES ('day', '2026-12-31 00:00:00+00', 20, 2, 4, 13, 1, 1440, 7);
INSERT INTO gateway_audit.usage_periods VALUES ('hour', '2026-12-31 06:00:00+00', 20, 2, 4, 13, 1, 3211, 7);
INSERT INTO gateway_audit.usage_writers VALUES ('JIYJFYGISIV7T2ZENYEDABRDCT', 7, '2026-12-31 06:24:13.027486+00');
INSERT INTO gateway_locks.additions VALUES ('days', 1, '2026-12-31 06:23:17.963711+00');
INSERT INTO gateway_locks.additions VALUES ('lines', 1, '2026-12-31 06:23:17.963711+00');
INSERT INTO gateway_locks.additions VALUES ('windows', 1, '2026-12-31 06:23:17.963711+00');
INSERT INTO gateway_locks.days VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2026-12-31 00:00:00+00', 1);
INSERT INTO gateway_locks.days VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2026-12-31 00:00:00+00', 3);
INSERT INTO gateway_locks.leases VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'KKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKK', '39508b0d-8a59-40df-ab01-cd401b1feca2', 1798698198228341, '2026-12-31 07:23:18.228+00', '2026-12-31 06:23:18.228+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'migration', '2c0ca990-083d-49fe-9b8e-f46d14386929', 1798698198230581, '2027-03-31 06:23:18.23+00', '2026-12-31 06:23:18.23+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('6b2e6fa5-a206-4688-9857-5ee1d5c58750', 'report:7', '337d261b-8c21-4906-b35d-2798a2d3834a', 1798698198234128, '2026-12-31 06:33:18.234+00', '2026-12-31 06:23:18.234+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'nightly.done', '8cc932e6-35e0-4f53-8eb5-67989a7b5645', 1798698198239651, '2026-12-31 18:23:18.239+00', '2026-12-31 06:23:18.239+00', 'cron-3 pid 4711 (started 2026-12-31T06:23:18.237Z)', false);
INSERT INTO gateway_locks.leases VALUES ('8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 'cleanup', 'a70d8a30-af73-434d-be82-a7abd38d9a09', 1798698198246747, '2026-12-31 07:23:18.246+00', '2026-12-31 06:23:18.246+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'report:7', 'e705f75f-e75a-40ef-a888-09b721dcfad0', 1798698198232520, '2026-12-31 06:33:18.232+00', '2026-12-31 06:23:18.232+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.lines VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'report:7', '\x010000011e79911e427a2cac56f8c000000000033230323833653439616534643234306100427a2cac5f9d900043198fa04842f9d81e79911e00003334383661303835643039393261643200427a2cac5fc9600043198fa0486dc2cc1e79911e00003737373437316163626166306335393800427a2cac5ff5400043198fa04898a2041e79911e0000', '2026-12-31 06:26:08.316+00');
INSERT INTO gateway_locks.migrations VALUES (1, '2026-12-31 06:23:17.963711+00');
INSERT INTO gateway_locks.projects VALUES ('6b2e6fa5-a206-4688-9857-5ee1d5c58750', 1798698198234128, 1, '2026-12-31 06:23:17.236005+00', '2026-12-31 06:23:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 1798698249016495, 1, '2026-12-31 06:24:25.036768+00', '2026-12-31 06:24:00+00', 3, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 1798698198239651, 4, '2026-12-31 06:24:25.508929+00', '2026-12-31 06:24:00+00', 3, 0, '2026-12-31 06:23:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 0, 0, '2026-12-31 06:23:17.291905+00', '1970-01-01 00:00:00+00', 0, 0, '2026-12-31 06:23:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff028d', 1798698258041855, 0, '2026-12-31 06:24:17.04487+00', '2026-12-31 06:24:00+00', 4, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.windows VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 3600, 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2026-12-31 07:00:00+00', 1);
INSERT INTO gateway_locks.windows VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 3600, 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2026-12-31 07:00:00+00', 3);
INSERT INTO gateway_locks.windows VALUES ('ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 43200, '30bb5746-c783-a528-e3cc-7d45af494d06', '2026-12-31 12:00:00+00', 2);
INSERT INTO gateway_locks.windows VALUES ('ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 3600, '00000000-0000-0000-0000-000000000000', '2026-12-31 07:00:00+00', 4);
INSERT INTO gateway_registry.changes VALUES (1, '946454ff-3a51-438f-b2f3-d3cc436eaba0', '2026-12-31 06:23:18.151+00', '5be4f533-8954-4b10-ae55-85ede7191eb1', 'signup-1', 'a4156d6a-36a0-492f-93f1-d972c3969b55', '', '{"billing_day":17,"burst":20,"concurrent_requests":5,"credits_per_minute":1000,"locks_per_minute":2400,"name":"acme","plan":"pro","requests_per_hour":9000,"requests_per_minute":600,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (2, 'cace4bfd-4081-46aa-984c-5d42c735af9f', '2026-12-31 06:23:18.166+00', 'abb1a3d6-637e-484f-a249-63b2400c0f24', 'signup-1', 'a4156d6a-36a0-492f-93f1-d972c3969b55', 'key_dca7a336edcbb7fb', '{"sha256":"dca7a336edcbb7fb94a349798fff87da1401dd091503b32eee2ec31df4170bf2","label":"server","last_four":"****","role":"service_role","permissions":["orders","locks.manage"]}');
INSERT INTO gateway_registry.changes VALUES (3, '2413e412-cacd-41ae-82b3-ffd59b1e6786', '2026-12-31 06:23:18.171+00', '4ba29015-36ce-4e0a-9c2e-6a96e4b1b733', 'signup-1', 'a4156d6a-36a0-492f-93f1-d972c3969b55', 'key_0125bca95c2fcf6b', '{"sha256":"0125bca95c2fcf6bda1189ed2ead4f49ed46d826cd6cd62e0ea28f3d588e49da","last_four":"o5lr","role":"anon","expires_at":"2112-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (4, 'c27ffece-88c5-4b9a-b2d8-10216f915c6f', '2026-12-31 06:23:18.176+00', 'fe2646dd-5250-4cf0-8ee1-1f0f0e22778d', 'signup-1', 'a4156d6a-36a0-492f-93f1-d972c3969b55', 'key_92ba28b12b87d509', '{"sha256":"92ba28b12b87d509befd8ac46c364bc384467139752b8ce5e6f137393b7eac04","label":"leaked","last_four":"AdSS","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (5, '32128a28-d5c4-4ff4-b977-431141c83100', '2026-12-31 06:23:18.18+00', 'b0103c74-8593-43ad-8998-bab084ea2cb3', 'signup-1', 'a4156d6a-36a0-492f-93f1-d972c3969b55', 'key_92ba28b12b87d509', '{"sha256":"92ba28b12b87d509befd8ac46c364bc384467139752b8ce5e6f137393b7eac04","label":"leaked","last_four":"AdSS","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (6, '4d071eb9-8ee6-40b7-99a2-38917480b10c', '2026-12-31 06:23:18.184+00', 'a22790d6-af56-4305-947f-6591ecd3514d', 'signup-1', 'a4156d6a-36a0-492f-93f1-d972c3969b55', 'key_b6c15f98933a5315', '{"sha256":"b6c15f98933a5315798a9f51bbffcf72ab957f6cc5adb14264c3cf0babb4af2a","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (7, 'e7a2f2ca-4493-4bbd-adb7-d9bafb684581', '2026-12-31 06:23:18.187+00', '47654a02-eb5a-4e5e-aace-76f5e13aaf0c', 'signup-1', 'a4156d6a-36a0-492f-93f1-d972c3969b55', 'key_b6c15f98933a5315', '{"sha256":"b6c15f98933a5315798a9f51bbffcf72ab957f6cc5adb14264c3cf0babb4af2a","last_four":"****","role":"service_role","expires_at":"2020-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (8, 'b6b20006-6270-4736-9aa1-006f4bb385bb', '2026-12-31 06:23:18.191+00', 'ac8c869c-9d01-44df-871a-c793a4d0f1e8', 'signup-1', 'a4156d6a-36a0-492f-93f1-d972c3969b55', 'deploy-1', '{"revoked":true,"signed":true}');
INSERT INTO gateway_registry.changes VALUES (9, 'dc2c37d4-8435-4972-a3ff-b519bf27e20e', '2026-12-31 06:23:18.194+00', 'e895e13d-5cb2-41da-948d-d0ae996c3710', 'signup-1', 'b5782223-fa66-4eec-b999-aba672b5d110', '', '{"name":"gone","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (10, '5d8bba0c-8cf9-404a-aaac-b577a862d88d', '2026-12-31 06:23:18.198+00', 'bd9caaac-0cfe-4499-aa80-8f588a60d360', 'signup-1', 'b5782223-fa66-4eec-b999-aba672b5d110', 'key_573fce92d54402f3', '{"sha256":"573fce92d54402f366f91fdf6beb748fbf4eb0a1f229c30f930170f011e7b6e5","last_four":"cU5K","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (11, '3ba9148d-13c1-438f-8b44-551202a2af88', '2026-12-31 06:23:18.201+00', 'd9b210a1-ffb7-46d8-b1ac-90beb6020410', 'signup-1', 'b5782223-fa66-4eec-b999-aba672b5d110', '', '{"name":"gone","plan":"free","removed":true,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (12, 'f55be9ba-f2f0-4ff6-af02-c7a84d9b8193', '2026-12-31 06:23:18.201+00', 'd9b210a1-ffb7-46d8-b1ac-90beb6020410', 'signup-1', 'b5782223-fa66-4eec-b999-aba672b5d110', 'key_573fce92d54402f3', '{"sha256":"573fce92d54402f366f91fdf6beb748fbf4eb0a1f229c30f930170f011e7b6e5","last_four":"cU5K","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (13, 'eef9461c-355b-4bd6-89a2-e71695475b14', '2026-12-31 06:23:18.204+00', '2057c299-4bdc-4e32-bc97-a50860dd9830', 'signup-1', 'e0cc78c9-0e01-4510-b1e2-ca2af3ca0b4e', '', '{"name":"unpaid","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (14, 'e0c0a7b7-aedb-48ef-b0b3-e8af81ad08f2', '2026-12-31 06:23:18.207+00', '89aa0fb7-1ba1-407d-ad4f-c6e8f208b58e', 'signup-1', 'e0cc78c9-0e01-4510-b1e2-ca2af3ca0b4e', 'key_ca573bbc86f5a7ff', '{"sha256":"ca573bbc86f5a7ffc2107be1214b7cfa6525567695e3eebdb15712216e8f3eba","last_four":"NIPF","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (15, 'dc2cb7b4-cbd3-4e7b-a777-bffcfc970aef', '2026-12-31 06:23:18.212+00', '4293af04-7eb5-4c6a-9614-8316b1574aaa', 'signup-1', 'e0cc78c9-0e01-4510-b1e2-ca2af3ca0b4e', '', '{"name":"unpaid","plan":"free","suspended":"fully"}');
INSERT INTO gateway_registry.migrations VALUES (1, '2026-12-31 06:23:18.009952+00');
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
