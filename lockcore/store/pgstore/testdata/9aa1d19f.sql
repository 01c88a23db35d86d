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
INSERT INTO gateway_audit.additions VALUES ('history', 1, '2026-12-31 13:12:50.133981+00');
INSERT INTO gateway_audit.additions VALUES ('history', 2, '2026-12-31 13:12:50.133981+00');
INSERT INTO gateway_audit.additions VALUES ('lists', 1, '2026-12-31 13:12:50.133981+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 1, '2026-12-31 13:12:50.133981+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 2, '2026-12-31 13:12:50.133981+00');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'store', 'origin', '{"began":"2026-12-31T13:12:50.648606565Z"}');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'gateway', 'MP7TFP3WLLYJ3HPHRJDXAKPXUF', '{"gateway":"vm-29795","reported":"2026-12-31T13:13:50.115482449Z","written":"2026-12-31T13:13:50.113587069Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '8084e4eb-54f3-46f9-b50e-f69995425f36', 'signup-1', '{"role":"service_role","permissions":["registry.manage"],"first_used":"2026-12-31T13:12:54.938Z","last_used":"2026-12-31T13:12:55.081Z"}');
INSERT INTO gateway_audit.lists VALUES ('registry_receipts', 'all', 'receipts', '{"receipts":[{"number":15,"stamp":"8bf45925-5f8a-4df9-ba7f-fc1afc3f8b71","time":"2026-12-31T13:12:55.473Z"}]}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '981492e3-1712-4b2f-8081-5c4498588879', 'nightly', '{"first_attempt":"2026-12-31T13:12:55.649Z","overdue_seconds":129600,"overdue_set":"2026-12-31T13:12:55.667Z","last_success":{"worker":"cron-3 pid 4711","started_at":"2026-12-31T13:12:55.649Z","ended_at":"2026-12-31T13:12:55.667Z","duration_seconds":0.018},"period_seconds":43200,"start":{"started_at":"2026-12-31T13:12:55.649Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 'backup', '{"first_attempt":"2026-12-31T13:12:55.702Z","overdue_seconds":129600,"overdue_set":"2026-12-31T13:12:55.702Z","last_failure":{"worker":"cron-3 pid 4711","started_at":"2026-12-31T13:12:55.702Z","ended_at":"2026-12-31T13:12:55.719Z","reason":"exit code 1","duration_seconds":0.017},"start":{"started_at":"2026-12-31T13:12:55.702Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 'cleanup', '{"first_attempt":"2026-12-31T13:12:55.737Z","overdue_seconds":300000,"overdue_set":"2026-12-31T13:12:55.737Z","start":{"started_at":"2026-12-31T13:12:55.737Z","worker":"cron-3 pid 4711","owner":"528f1b589013ae32","expires_at":"2026-12-31T14:12:55.737Z"}}');
INSERT INTO gateway_audit.lists VALUES ('keys', '981492e3-1712-4b2f-8081-5c4498588879', 'leaked', '{"role":"service_role","permissions":["*"],"revoked":true,"first_used":"2026-12-31T13:12:56.032Z","last_used":"2026-12-31T13:12:56.032Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '981492e3-1712-4b2f-8081-5c4498588879', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T13:12:55.573Z","last_used":"2026-12-31T13:12:56.023Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '6b2e6fa5-a206-4688-9857-5ee1d5c58750', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T13:12:55.61Z","last_used":"2026-12-31T13:12:56.036Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T13:12:55.701Z","last_used":"2026-12-31T13:12:55.736Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T13:12:56.136Z","last_used":"2026-12-31T13:12:56.28Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '5ace400f-9974-4233-8336-bc2d8307d9d6', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T13:12:58.7Z","last_used":"2026-12-31T13:12:59.906Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 'oauth-client', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T13:12:56.087Z","last_used":"2026-12-31T13:12:56.087Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'e27f1729-0c63-45c5-9d99-0ec2867a3f42', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T13:12:57.424Z","last_used":"2026-12-31T13:12:58.096Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '981492e3-1712-4b2f-8081-5c4498588879', 'website', '{"role":"anon","first_used":"2026-12-31T13:12:55.755Z","last_used":"2026-12-31T13:12:55.887Z"}');
INSERT INTO gateway_audit.lists VALUES ('admitted', 'all', 'credentials', '[{"project_id":"8339dfe6-3945-4c0c-a49c-daa988bc5ad7","hash":"48990898125776551","used":1798722770},{"project_id":"6b2e6fa5-a206-4688-9857-5ee1d5c58750","hash":"1185642366167254446","used":1798722770},{"project_id":"ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e","hash":"5952645240466483818","used":1798722770},{"project_id":"e27f1729-0c63-45c5-9d99-0ec2867a3f42","hash":"6464649462461526937","used":1798722770},{"project_id":"8339dfe6-3945-4c0c-a49c-daa988bc5ad7","hash":"10458963100314912572","used":1798722770},{"project_id":"5ace400f-9974-4233-8336-bc2d8307d9d6","hash":"15921848035265011212","used":1798722770},{"project_id":"981492e3-1712-4b2f-8081-5c4498588879","hash":"16781191564261694183","used":1798722770,"public":true},{"project_id":"981492e3-1712-4b2f-8081-5c4498588879","hash":"17468444837605504797","used":1798722770}]');
INSERT INTO gateway_audit.lists VALUES ('gateways', 'all', '4UJ63D5QNJHQVYLZ7DEPBNX4CZ', '{"name":"vm-29795","version":"0.16.0-dev","policy_version":"15c49848dec0","warnings":["requests were billed an estimate in the last five minutes, on /chat (lowered_number): a stream reported a number and later a lower one, and the higher one was billed; have the API send only true totals, or sell another endpoint","requests were billed an estimate in the last five minutes, on /answer (no_number): a response had no whole number in its cost field; check the route''s cost_field, and have the API send its usage in every response, uncompressed. An OpenAI-style chat stream needs stream_options.include_usage","a key with a scope but no list of permissions was used in the last 15 minutes: OAuth''s scope claims (scope, scp) don''t limit a service-role key, so it has all permissions; add permissions to its claims or, if its issuer is in the policy, to that issuer''s rule. The service log has its project and id"],"problem_count":0,"failing_instances":[],"failing_issuers":[],"problems":[],"secret_fingerprints":["8c142c18"],"policy_loaded_at":"2026-12-31T13:12:49.542Z","revocations_digest":"c23177a763e2","signing_keys_digest":"22f246bc2a5d","registry_change":15,"open_streams":1,"started_at":"2026-12-31T13:12:50.622Z","reported_at":"2026-12-31T13:14:00.629Z","uptime_seconds":70,"silent":false,"has_usage_heartbeat":true}');
INSERT INTO gateway_audit.migrations VALUES (1, '2026-12-31 13:12:50.133981+00');
INSERT INTO gateway_audit.notes VALUES ('inherited', '32');
INSERT INTO gateway_audit.notes VALUES ('unindexed', '1798722770689762');
INSERT INTO gateway_audit.notes VALUES ('gateway:GRRI223E72AYVCZ2E5SFNVEDZQ:ids', '63 1798722841367392 1798722862353317 vm-29795');
INSERT INTO gateway_audit.records VALUES (1798722775080539, 'forwarded:1', '\x28b52ffd65017a037d08003212321e604bd801d02e8e1edd60d7a8898662d8093a60e96eb29bf2930a004a0e065f9474a6de312eabd5ac964fbaf3a6e88c35326be9ccc665b9e3f9c24b8a1e0eeac0201078c4d5ff3bc29ecef5fcd7f2b57350b1665ff3639621b45cd32fc04300bf7f1a42039223473c1d9374a372e272677873ed5c7afbddb5d38f8c53a57e56c661180c382c160e45422dd0141812128aa375712eff7f2f53c7c77ef59aae653b6ad5962bebb9fa459f2c2312118a05a89668ad0e361ba47491314478ec0daedd5267beda89bf04170001b3c401c5099a0790cae0de3abf75862332871780f204e6f56de7f5f6e074cb15dceaae0189f32444bea2880038cc4c381eec469ca8cb3d09771e54db838cba6505682c5851');
INSERT INTO gateway_audit.records VALUES (-228041197096271, 'forwarded:1', '\xb6f9f680b9fbb106f89909');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xb6f9f680b9fbb106f89909');
INSERT INTO gateway_audit.records VALUES (-164159931743433, 'forwarded:1', '\xb6f9f680b9fbb106f89909');
INSERT INTO gateway_audit.records VALUES (-137281129334461, 'forwarded:1', '\xb6f9f680b9fbb106f89909');
INSERT INTO gateway_audit.records VALUES (-92581229704495, 'forwarded:1', '\xb6f9f680b9fbb106f89909');
INSERT INTO gateway_audit.records VALUES (1798722775337690, 'forwarded:1', '\x28b52ffd6501ad09ad0f0022245c20404fd8012095465da03e2622e2ed0286c0a24d52a4bbc96e4ab6b6340c08af08c99c2c16454d45e79c7a5fbf6d2ae1dbb95a5bbeb6f37e7c385b934efc5bc5955d29422bebc516754d2d2b73851cadf2c2e33673f9d52a4fcd6b99b2ec928d9dd4352f9db6ce618394f2923ca245262028546267d675d4e7304a9867db985131e4bfa688d3d63227a5ecd299e8f65dbe4ab5d92899b30c0814061eabd7ed9fc9c81885f874ad35f6558cd3acb5a731fdc772476962d2e95b9cfb2e3755395725a3b23beaed0cafb5fe5a6aba9530ad26df871295177931c63c266288a8878643c171e028c0cfc6ed442d2571a6c4e9c738bf98dead79396487b02f55036404f0fba745606072c9259edf99a02224a21e1aca89cb9de1cdb573e9ed77d74e3f324e95fa5935208d048447a4c202e2d0a02ad0282e241a1c20ad8b73f9ff7b993a3ef6abd7742ddb51abb65c29af8b8fe512668144014505544bb476cfc2e9ccf283764a166b5f6b25df4d6d9f4de9042f20b06220727631ab03f79c040de380a10755a6e6c12049e918fb7610dc896de128b5b9796954498b929bd595d1a0c04c19be79c88854702fc418aa15a943c4074b45324a8102ea90f890a9a43a56d3e35038b99ed0808a94242219dc4dc047d48b8376766286724a0994c59c00cdca0d66381eac881335ee49781e547b905157ad17f8bec9');
INSERT INTO gateway_audit.records VALUES (-252610771677389, 'forwarded:1', '\xb4ab9681b9fbb106f6b31b');
INSERT INTO gateway_audit.records VALUES (-251003663205042, 'forwarded:1', '\xb4ab9681b9fbb106f6b31b');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xb4ab9681b9fbb106f6b31b');
INSERT INTO gateway_audit.records VALUES (-139766398429579, 'forwarded:1', '\xb4ab9681b9fbb106f6b31b');
INSERT INTO gateway_audit.records VALUES (-137281129334461, 'forwarded:1', '\xb4ab9681b9fbb106f6b31b');
INSERT INTO gateway_audit.records VALUES (-124358561823852, 'forwarded:1', '\xb4ab9681b9fbb106f6b31b');
INSERT INTO gateway_audit.records VALUES (-63574890681209, 'forwarded:1', '\xb4ab9681b9fbb106f6b31b');
INSERT INTO gateway_audit.records VALUES (-48246633220167, 'forwarded:1', '\xb4ab9681b9fbb106f6b31b');
INSERT INTO gateway_audit.records VALUES (-17713032937129, 'forwarded:1', '\xb4ab9681b9fbb106f6b31b');
INSERT INTO gateway_audit.records VALUES (1798722775565719, 'forwarded:1', '\x28b52ffd6501950abd1000f266611f3011d800b421ebca688608b9ff104968e487034b0a9116711b3b06a58f7e6f060b62b2a8078a0391343edb7426554529c4a76f06256c29fd9658d934698547480f114c4dcaa51c3dde50496dfddf90e9c4145532adca71b0a6714d412d2913b5fe828e9aca46b6d0b9f126c79263bc5a6917d9c268b2b39cf6d25cba2e751a331ed3ebdb1995ec8e10cd5144c4e8b58bd1565c6bf139d73e965b9075c9db3ab52c3d0d4a779813d98250d04050368fbbce1eb34910775b1e66c3b4379424ca52dac3bfd346f4eea1a124041814329bbba47e93447bd7b7244bce2243f85b92ea58629a51f9da1f49bcd3951871a562925d62642f77d324d3bee8a92c7658389bd433bebf50cd22528d76bd8efde8c63f6be7cb27116023407b1b6d22e390821464b17f487297c59bba2a9333feb2fdf2a6aeca56259b3c55e021e0687024380c342c2e1e110fcae2ac0283e221e26172295ebbdb2c534591f532b75c5743eaea5cf8ae8d794f4475006f20afe1d2f0cc248909aafff29c716ab6857bfbbe2dcf9ef4a5023720006320521a312bdd0d995c4228c3f803926660e715b1027578e24bd225527750ac1796fb8014eaece6c16a89b076031e72065f2803c55f8a73f3405210f6ebb01e048930f8a1ca362fa56a77fb75e8fb91f002c5b97928d5eef2e3fbee81247058813a5b7c8020be8f83dfc1d5dc65e041ed7fc2e6434fc2331a85591c0f96881375ee49781e54f320a32e5a016ae8ba0e');
INSERT INTO gateway_audit.records VALUES (-177307080543731, 'forwarded:1', '\xae96b281b9fbb106f29e11');
INSERT INTO gateway_audit.records VALUES (-175147558043250, 'forwarded:1', '\xae96b281b9fbb106f29e11');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xae96b281b9fbb106f29e11');
INSERT INTO gateway_audit.records VALUES (-137675528932129, 'forwarded:1', '\xae96b281b9fbb106f29e11');
INSERT INTO gateway_audit.records VALUES (-137281129334461, 'forwarded:1', '\xae96b281b9fbb106f29e11');
INSERT INTO gateway_audit.records VALUES (-125468111648790, 'forwarded:1', '\xae96b281b9fbb106f29e11');
INSERT INTO gateway_audit.records VALUES (-92434034814754, 'forwarded:1', '\xae96b281b9fbb106f29e11');
INSERT INTO gateway_audit.records VALUES (-64440790832748, 'forwarded:1', '\xae96b281b9fbb106f29e11');
INSERT INTO gateway_audit.records VALUES (-20997107646670, 'forwarded:1', '\xae96b281b9fbb106f29e11');
INSERT INTO gateway_audit.records VALUES (-16191995595046, 'forwarded:1', '\xae96b281b9fbb106f29e11');
INSERT INTO gateway_audit.records VALUES (1798722775608861, 'ownership:1', '\x28b52ffd6501c405b50a000296381c600b9001af683c63aba67d42fcf0bbd0452fd39bec26861ea16f3e45bf1667f83e04f2d9fb8dba84b5d5705f513e82e1505838079726df7625ae81856c91d30f0bad9624d653a8f2ee4abeaf303b462c7adf976bff3351ae34345bcba0295d60807033ec453e670ec1cda37ae8dc167aa2928e06c950aeb257000f02daef2384062baaa8e27755c55a6aee5ef5bf3bf76bd7ec19600c16029012140ec3eece520f13c4320e0f1ce7e05070e833b372671a4ac6c594b8927476233cd769dca9cc78bc16aa8833041a81219dd1ea1e82a668a2cf90294bc8c89274684b66eaf4c9032d20e002082128076d6896f14698619450b321339cb197d583464ca0223504a4f728e6798c90f7341f98da63bc040e8d657d1809284ecd9ba4f3903cb8229c1e6ab021d8f01c02cb63d50239bd3a26bc85a1277312a049baf2210717c830ce5326ae412151c311093363aae520a32e5b01e3dbf92b');
INSERT INTO gateway_audit.records VALUES (-237370177159417, 'ownership:1', '\xbab8b781b9fbb10682c703');
INSERT INTO gateway_audit.records VALUES (-207527446966166, 'ownership:1', '\xbab8b781b9fbb10682c703');
INSERT INTO gateway_audit.records VALUES (-190284436978145, 'ownership:1', '\xbab8b781b9fbb10682c703');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xbab8b781b9fbb10682c703');
INSERT INTO gateway_audit.records VALUES (-134637460608597, 'ownership:1', '\xbab8b781b9fbb10682c703');
INSERT INTO gateway_audit.records VALUES (-105446003748278, 'ownership:1', '\xbab8b781b9fbb10682c703');
INSERT INTO gateway_audit.records VALUES (-92491292196949, 'ownership:1', '\xbab8b781b9fbb10682c703');
INSERT INTO gateway_audit.records VALUES (-58840433578593, 'ownership:1', '\xbab8b781b9fbb10682c703');
INSERT INTO gateway_audit.records VALUES (1798722775753835, 'ownership:1', '\x28b52ffd6501b80b8d120022a8631d600d708c08c84f4f0d4ce0d7a715447f75ae4c6fb2d37ce92fb99350019a75ac612ee7e2e2e2e11bb46ad663099f36985ff0c259bd05b9f95dcbf6499c4c9f43cd4852722b1d7a5635973bd66e17104c825a0e8f6d1369a4b0229d745262cdf48d49c978f4bee896701f6be5cad5aef1bcc4f192e27ddd72885070731631ea87b98d41c83b0d7979926623954f904664bcaa63abbd3427f96310640f613d5355269d3143aaa671cdbafb584db63aea301216020be4917ff78887c5c0026221e2e11b058791a07a8698a5baeb7bcf8f3da9e9a1d34fea4726742c686d502d3bd134b7b33391938ee85175f44a0ec502c4810142432f332b77a62b1917537227e96c8df0afd3b8cb9e7173367f3158be1a9baab0e94e25f9d1a375de557e808a85f6f61183841d75d4b177598e34bb2c8c5674f76eb9b70a9a6d0620080e01480d8c867bbfe147f44cf1239a1d8068301cbed178850663a274595d11fb575ae526e69254ea0ca949cadf29dbdb5d65e5501d381b402330a4332aeaed65c8f7ada14c34f4f74907b1a783eff985014e2000e304cc3c71c9ac8e7704e1c1e60c039c5d1516a36a5e33e649ab88874ea038dfbc1051528f9c1725ab920d41258de08862410afd60589882f321c597234863bccb439d019045704000b1ab922b89465982f75dc093def9f0e2038d921a1939891ae69a176d1e99804f30a052cecd0369425e885fb85b6500050966caa5a16148a767e67cf336a0f3183eb80473e500e31a8ce3ff0097df1a23c88757d589b7f433cbfe09500dba322607b61b515c8d42a282231272c654fb20a3ce5b01aba8a685');
INSERT INTO gateway_audit.records VALUES (-255766598103348, 'ownership:1', '\xd691c981b9fbb1068ce10f');
INSERT INTO gateway_audit.records VALUES (-226632814113177, 'ownership:1', '\xd691c981b9fbb1068ce10f');
INSERT INTO gateway_audit.records VALUES (-213047424049670, 'ownership:1', '\xd691c981b9fbb1068ce10f');
INSERT INTO gateway_audit.records VALUES (-209905439603652, 'ownership:1', '\xd691c981b9fbb1068ce10f');
INSERT INTO gateway_audit.records VALUES (-202978546475919, 'ownership:1', '\xd691c981b9fbb1068ce10f');
INSERT INTO gateway_audit.records VALUES (-189065381724973, 'ownership:1', '\xd691c981b9fbb1068ce10f');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xd691c981b9fbb1068ce10f');
INSERT INTO gateway_audit.records VALUES (-125187964627224, 'ownership:1', '\xd691c981b9fbb1068ce10f');
INSERT INTO gateway_audit.records VALUES (-105907912067560, 'ownership:1', '\xd691c981b9fbb1068ce10f');
INSERT INTO gateway_audit.records VALUES (-98101833748991, 'ownership:1', '\xd691c981b9fbb1068ce10f');
INSERT INTO gateway_audit.records VALUES (-58840433578593, 'ownership:1', '\xd691c981b9fbb1068ce10f');
INSERT INTO gateway_audit.records VALUES (-44571094001375, 'ownership:1', '\xd691c981b9fbb1068ce10f');
INSERT INTO gateway_audit.records VALUES (-33030299099195, 'ownership:1', '\xd691c981b9fbb1068ce10f');
INSERT INTO gateway_audit.records VALUES (-27072076623017, 'ownership:1', '\xd691c981b9fbb1068ce10f');
INSERT INTO gateway_audit.records VALUES (1798722775694568, 'unchanged:1', '\x28b52ffd450001eb02e50a0012553b2140a9a603382e17ed03e20eac966cc81d4445f121bb299122d5612dfa58754ce00285493ac4ece21df00ccf18b5f3ae3267723b237803109e94f59247492200ca3f208b49684816038cc752ff3877b7b6a7d4a8615f9b938a64898c863e3d613bf24e9bcd8e4a7b1d67fa656bb5c2d4a164cce88c13f1e2dac264897c447d2381a01ccb22b0a8b3a7390c9039e6184ede6310e6fa45a3fe497c447da65b444eca621428c81e90a7518eca94e7f9ad4d773f4ff0400e4eb9b5d185ff6aacedd6bdc9f652992a673f15cbce8ad673195543a201e1019125dab227a3e6919b645b7e85655e325cead8af72d84914250001a4278463f0629874199185016c0a02612ebcea2de67548eebc29cfea1634b1251f06af0e20165c3a2c64c203e98199139ae77bbb7222f3c77bf0e0e5aa772d90212e2f758e4907c1270617af81112fa42a251e68d7d8de0e415c172d445dee49b8f3a0da1e64d42d2b5ae9c3bb');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xd0f3c181b9fbb106b4aa06');
INSERT INTO gateway_audit.records VALUES (-152457354164958, 'unchanged:1', '\xd0f3c181b9fbb106b4aa06');
INSERT INTO gateway_audit.records VALUES (-135337004273824, 'unchanged:1', '\xd0f3c181b9fbb106b4aa06');
INSERT INTO gateway_audit.records VALUES (-125187964627224, 'unchanged:1', '\xd0f3c181b9fbb106b4aa06');
INSERT INTO gateway_audit.records VALUES (-75707908780582, 'unchanged:1', '\xd0f3c181b9fbb106b4aa06');
INSERT INTO gateway_audit.records VALUES (-58840433578593, 'unchanged:1', '\xd0f3c181b9fbb106b4aa06');
INSERT INTO gateway_audit.records VALUES (-4510247452689, 'unchanged:1', '\xd0f3c181b9fbb106b4aa06');
INSERT INTO gateway_audit.records VALUES (1798722775855692, 'forwarded:1', '\x28b52ffd6501f4038d080072912e1b803771dc81d56050cd4196d81f3723a319d96437b9b11c980080108405a3975bcdc286a9bd788dcd6df60f3bec0fa4de63e8b7922a7b49dbe4b93a585dcc18b5dcdd2dae96f31d1eb375c83f3d729a103fe95d91f6cc1f794658687151a3902004d4d98f1006e75cdcd0ca8c42a238a0f1a261a54a153e03f8015390204898571c92f307ceddaded990625eb6a42ee249db111fe795a3bdada962a1755e3cc400b30a4335a33d3657e9edef4aa87106493d0d9406cfaba8e071e00076781e68e017508e2535d7331380b34770c283ec05feaf674318325f7c41a04605cae10b79fe2ca21432e9146ec11715f891739ceea3121853111933019c1e976e4753f43d4e59e843b0faaed4146ddb202cb95c126');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x98c9d581b9fbb1068eef09');
INSERT INTO gateway_audit.records VALUES (-109254690749290, 'forwarded:1', '\x98c9d581b9fbb1068eef09');
INSERT INTO gateway_audit.records VALUES (-92525230796200, 'forwarded:1', '\x98c9d581b9fbb1068eef09');
INSERT INTO gateway_audit.records VALUES (-74442976130163, 'forwarded:1', '\x98c9d581b9fbb1068eef09');
INSERT INTO gateway_audit.records VALUES (-58840433578593, 'forwarded:1', '\x98c9d581b9fbb1068eef09');
INSERT INTO gateway_audit.records VALUES (1798722776099509, 'forwarded:1', '\x28b52ffd6501f80a551600922e791f606bdac0ba384d156df17f54125a8d800cc1d748524872b3b186368000e472000f884349c8a30976778278f00e1605773073b454777267b792fa2db3f490a6bcfdc65266a75e3ccb6d926588e7b391e2eefb3de9ce49bd8554cf1fb56d469bac6fdeb074d2aff475a6a99851b6939ad25fae2c4800f2af342481349c918004206bb2cc9b6c220a3c94678ac3206eb410c37f748c3a5df7eaad397ec8dbfe51bb894ff7264bda26cde25575dbca2fa1eb29647c9c347d32889184fdc2b1f00ae2e10c88865f201e8a83059160bf24fc5a8e581c03480269381efe8a8342711c2c0ade5040c37ee1cfd8dc4d73d2249b3e5339d96273ee60ea4bdff4146e3bd47c2dd5449818843265e631c9eaae6ea56fd0b0536cea9a3a7a0a3575cc4bad3e2de1269bd8c922c45078e34e4eaaac2bf5d32fb5bc9dfbf14b0df5dcd91e36d6446f44d65b7eb1140b23931c4c200f8402c4273988d46002792c8a44de4c28bf501cadcd99f424468430770fd33d77f5f3c57ae84d8f3936c36d011e90066705ca27143c0a9467307c2148008212a773080b9898c4247cd66c8299c9fe17578e0abc8127341c0dff45f150cf90b8bb5127d5850edbf4b5a3f40e325efe498a9d326d63e2ee04a1c4c1442201e61dbc5527b931ccaa881d5a96ee97d26bccfbd217fbc90f5920b0420800b43a0a7dfa3a8b7922571d4f4f646ad49730409003ecabac10f79e3dcb3c204bff9cd530cef94424dddd559ed0905e60853a4e207dcf7c6d1e670f1cc29dc5cbd6d7387a1182b478c9b3cc57c4004de70271e424ba73c73aaa18e23748a4c0b8874333af2eb3be53c7d9f1906c14016a92ca1467cd9b96773818b18c80fe4cfc1211da2cdffbd5891c7272311df10ae25e8dbc04ca65c5026f68405679c2534230ead3473a5c7ca4ef49dac89c31f37f1c3c0faeeaee772772c8c4b5a3632c0e920b1ba1c030633052186338b523af3e43d4b82721f3a0da071975c60a0e87d817');
INSERT INTO gateway_audit.records VALUES (-229817948016751, 'forwarded:1', '\xeaaaf381b9fbb106a2fc15');
INSERT INTO gateway_audit.records VALUES (-224769335465111, 'forwarded:1', '\xeaaaf381b9fbb106a2fc15');
INSERT INTO gateway_audit.records VALUES (-188520412348026, 'forwarded:1', '\xeaaaf381b9fbb106a2fc15');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xeaaaf381b9fbb106a2fc15');
INSERT INTO gateway_audit.records VALUES (-125187964627224, 'forwarded:1', '\xeaaaf381b9fbb106a2fc15');
INSERT INTO gateway_audit.records VALUES (-122247902450053, 'forwarded:1', '\xeaaaf381b9fbb106a2fc15');
INSERT INTO gateway_audit.records VALUES (-117727677645328, 'forwarded:1', '\xeaaaf381b9fbb106a2fc15');
INSERT INTO gateway_audit.records VALUES (-98101833748991, 'forwarded:1', '\xeaaaf381b9fbb106a2fc15');
INSERT INTO gateway_audit.records VALUES (-58840433578593, 'forwarded:1', '\xeaaaf381b9fbb106a2fc15');
INSERT INTO gateway_audit.records VALUES (-49121596885640, 'forwarded:1', '\xeaaaf381b9fbb106a2fc15');
INSERT INTO gateway_audit.records VALUES (-48228626473961, 'forwarded:1', '\xeaaaf381b9fbb106a2fc15');
INSERT INTO gateway_audit.records VALUES (-25793188397864, 'forwarded:1', '\xeaaaf381b9fbb106a2fc15');
INSERT INTO gateway_audit.records VALUES (-23850930767672, 'forwarded:1', '\xeaaaf381b9fbb106a2fc15');
INSERT INTO gateway_audit.records VALUES (1798722776272785, 'forwarded:1', '\x28b52ffd65015904ad0a005254391d70a7753c222a367eab31266a90189baf55857b21bb3333bcdcfb5f6fe28504b324060408723085490c1045c04818108683013003ab86f289b1189cd651c77f8229db6a79d73bb17bc7901ed9d261e264b8ef3526ef63424a997b68293f8b7a9ddef545babc739f59366fabda1db85c62d8fa1a7fbdb1fd7ba9aa8504832889294c013b240600a99ea48559100672e58b8883b5f224afa6166649185855e2424f9e3c6a75c029ec17e5091404e1f999f24b2e55626bcab1db36b26c86fa3eb9771c9aeabe89f52454ac16ac01cab88a49bd7777fb6fa187cedb50bf1bd3f7e1323bd6dd022600beeb609939dfbb79846f9181ea8aa9b30b0f0be58edbc9833899376e948900031427681e10f5c159a0b972401d82f8345e7da8152342f7ec1a84dd5cae2eb75fe6ca21430e93462812717d89178997cb9a305b73db67c2a86432825c372a445dee49b8f3a0da1e64d42d2b6b205476');
INSERT INTO gateway_audit.records VALUES (-267502142893605, 'forwarded:1', '\xa2be8882b9fbb106bcfe0c');
INSERT INTO gateway_audit.records VALUES (-236620072664595, 'forwarded:1', '\xa2be8882b9fbb106bcfe0c');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xa2be8882b9fbb106bcfe0c');
INSERT INTO gateway_audit.records VALUES (-112122101785020, 'forwarded:1', '\xa2be8882b9fbb106bcfe0c');
INSERT INTO gateway_audit.records VALUES (-88280699580527, 'forwarded:1', '\xa2be8882b9fbb106bcfe0c');
INSERT INTO gateway_audit.records VALUES (1798722779908425, 'forwarded:1', '\x28b52ffd4500015f024d09006251331f60672a00106526566aadc51994a5dd01e99f3f49527ef24fefc9b67f6c79018483759a61576872b0c4e6ef2380481c00ea2b40eea5ae1ef970b633087b615a6fa76cbd333d2de3891edf8483935ca908490f2aeb0229066bc9f051aed0e438bc9aa8c5e8d4e6ed0a4d0e5917c851a9c2308b510c042f2264314a6aab7d9382c3aed06a40bc14726c8e39669deb2b40851c50240c546c711dc4e221b20a21b608bdb7576b3bcf69095f5a57677d9a69c99d1de200467b5e2511828a3df9f6ef7c4236bdd7aba29a7b905f717c1e00478400992f53c164a1c2d94ccd40c5309982b059d96cbd2b3a3e7284714b5370537885803f60bbbaf94f08455b07b01220b6dccddd53104c2e68c2ec4c629709838e8905972403b56e5478badc6b70e741b53dc8a85b565da6fb94');
INSERT INTO gateway_audit.records VALUES (-180479014599953, 'forwarded:1', '\x92a5c485b9fbb1069e38');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x92a5c485b9fbb1069e38');
INSERT INTO gateway_audit.records VALUES (-8999368926194, 'forwarded:1', '\x92a5c485b9fbb1069e38');
INSERT INTO gateway_audit.records VALUES (-4908795638647, 'forwarded:1', '\x92a5c485b9fbb1069e38');
INSERT INTO gateway_audit.records VALUES (1798722821029368, 'forwarded:1', '\x28b52ffd6501ea05e50c0032da451e7049da0110898c5af61f0fdae84dd6d45e5518c6ca26bb496580fceff544000d4622513866593c8c05e2b05e36719f00295e1fa1ae46cecf52f2639b720ddd22c3f58d2ca5948fc95ee75b0a554a6bd7dc2c6307316bd887a6fa10b97406035287e41587454281fa04317cb19cfa4f4049eefaa623ea5dc14cc4e452bcbbd25c7db23f5e6b5f6aa6711985baeb8531cf298caad9da4697d3eeca956a2fd79497b146bc7658bda51f04b51e8006e33f59c66120a0038511d0c8850f638138f0f1938650387c0a6b1e1ec622a140d15b0f2c57ae78a2400a2c92574922798324b170ec861156f8cfe66c8e19d36b7d898cd1eacfd4ce689a734fb93d140fc501544bb4ce4befab7aeada5ea9b16cb56614d9f612ab5e2b3020804208601c0fbf52fc9208116feaaf43189dd0251de87f0c60e908c1e9e36c087f69dfd6f60cf4aaa9b0e3e11f751c4e0611928d0f8d08bacb89f2c4bc619a6261cfaa3917651ca9c80d31b83bb66004e738ab4a584b9c4eee5c99b3c984290d334c30dde47001b32a0d5244b398931943aea24254b927e17950ed41461db5029d1307be');
INSERT INTO gateway_audit.records VALUES (-249673929549094, 'forwarded:1', '\xf0f7dfacb9fbb10692ef09');
INSERT INTO gateway_audit.records VALUES (-213193826412998, 'forwarded:1', '\xf0f7dfacb9fbb10692ef09');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xf0f7dfacb9fbb10692ef09');
INSERT INTO gateway_audit.records VALUES (-125187964627224, 'forwarded:1', '\xf0f7dfacb9fbb10692ef09');
INSERT INTO gateway_audit.records VALUES (-106721760500983, 'forwarded:1', '\xf0f7dfacb9fbb10692ef09');
INSERT INTO gateway_audit.records VALUES (-88280699580527, 'forwarded:1', '\xf0f7dfacb9fbb10692ef09');
INSERT INTO gateway_audit.records VALUES (-12190025729435, 'forwarded:1', '\xf0f7dfacb9fbb10692ef09');
INSERT INTO gateway_audit.records VALUES (1798722823221621, 'ownership:1', '\x28b52ffd65011403d50700b28e281c80276c00cc969ea831e6fb957d5c47943b3329a5279260c80430f5024776dc6e8b896cabe43a491657f018946a8f4ee551ac2cc7c5888bce620112029295af0a0e6c9041869e9e0c35cc5fedb777baace5668a851e3028bc0e8804da36b4229d1b236c9ce980e84422482010b44da2b3cbc6742146538820ac447e955434ffab474b3cb57134dc0c37017b9d553929e4dc4dffb69ed2d4fb6031e6154abb77dc011e0015106681f1020441409c01fc99175b3890008c0c830a524e20be0aa2f312c4c119084e1388c108049bfe1a01c6a9c105f42b51c0af7c67be5b62452f5d092f07b26b64715db41075b927e1ce836a7b9051b7ac850df5e1');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xeac5ebaeb9fbb106aa9205');
INSERT INTO gateway_audit.records VALUES (-157723243803841, 'ownership:1', '\xeac5ebaeb9fbb106aa9205');
INSERT INTO gateway_audit.records VALUES (-132851421012528, 'ownership:1', '\xeac5ebaeb9fbb106aa9205');
INSERT INTO gateway_audit.records VALUES (-98101833748991, 'ownership:1', '\xeac5ebaeb9fbb106aa9205');
INSERT INTO gateway_audit.records VALUES (-33332992157767, 'ownership:1', '\xeac5ebaeb9fbb106aa9205');
INSERT INTO gateway_audit.records VALUES (1798722823204663, 'renewal:1', '\x28b52ffd45000110014d0600824b211a8007eddc05abd146a82121551c631a2cb9ac6c365545c414190c000901a5b7b10a0e8e1831b2a8c588221e6bc9dc4b64c4e55e33b977ab031a3018b20ac671189d5efa22fdacafcb170c743cc161202cf2720ae67647755abd8e1dada29d653ea1ce646c33c64752893c224fe0b2f0ca3ca7f529fa24fb326c2f65d4faf62e4ff7ace601170010c4c11508ae0c88710504c7fd1a0002e16235382b7e250abc838389efdc74f32ce7a5abdfe5e0754dae2e132a8400b56e5478badc6370bd41b53dc8a85b565b735dee');
INSERT INTO gateway_audit.records VALUES (-222028635906206, 'renewal:1', '\xeebce9aeb9fbb10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'renewal:1', '\xeebce9aeb9fbb10600');
INSERT INTO gateway_audit.records VALUES (-98101833748991, 'renewal:1', '\xeebce9aeb9fbb10600');
INSERT INTO gateway_audit.records VALUES (-33332992157767, 'renewal:1', '\xeebce9aeb9fbb10600');
INSERT INTO gateway_audit.records VALUES (1798722823240827, 'unchanged:1', '\x28b52ffd450001c200050600428b221c7037743c22b5b7ed0faac2d46c1a2000004c842833b3cc4bfb7f7e9a850400f6e3790608480a29e4249f25897ba068050209c480e258c6a219c4b38647240c7a463b543f2eb295146171745e46fb63111c6d711eb14add8ed09ff245a78adae3753db3d8bb6a339764ed4ca27b503c2806a05ee219c612267e546efaf86c9fb2de4b9ff0567a2fb6581100c27b70dee50a772d9021ae5bdae93c3101e20b78215528f100764db22e132b8400b96e5488badc9370e741b53dc8a85b56ac3aeba7');
INSERT INTO gateway_audit.records VALUES (-229819885871440, 'unchanged:1', '\xf6f1edaeb9fbb10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xf6f1edaeb9fbb10600');
INSERT INTO gateway_audit.records VALUES (-98101833748991, 'unchanged:1', '\xf6f1edaeb9fbb10600');
INSERT INTO gateway_audit.records VALUES (-33332992157767, 'unchanged:1', '\xf6f1edaeb9fbb10600');
INSERT INTO gateway_audit.records VALUES (1798722777489357, 'forwarded:1', '\x28b52ffd6501cf07fd0f00825e521e6069ea80d82212a68300356f6bec02050047d694dc9494cc364f83203918000b7b8e4974de24a7dd940e72b7ed56ae9f66d8ca15b2fac6e39bb1dbb1daffd10c906794a33d9540bca41d5eb260c5b046798a961c92f61456313c22506ff18aa15f8db75192c4a13d857578098270c9a7ddd70fe2940cf3ab695d0542111404f49ee54ecceb706df6c9bd10e95a78546a4c6e0a15424c3197eec778ab59cd56a3240f713484210d2151a86dc7ea1d2d6b89291d090f3b8dec2c31edabfb6dee67d3f6b679b74a5bb943de16594308f3e8463dec78faecff328085b2400a8a51148aa0a01818b539ac6a94247138e9d362e2a0d19b6d55e567b06809c43b741ed67736d4a449f3ab0f59142434a40d200b84c64d293b67f9896b7dc25edba8b215aa6bcedc71e86bba265ae3c7583558059471153dbf37b553294b646e216cec685c9a125da145cca144207002080820586706cca96872609dcde3dcc873237070a01e1eb0a3a178195cac11505243f17762cd475df38b1603b0c1601d0b2ba2be1d303d186c8017ac5f06e8298f5f93be6fcea279bd9de185ca780068b8b291e2bc79c46772ea9caa17f56003cc2c2020f79611bd12b7729cdf8d4a03728560e963f6947964dbddde0c961d27f808c00ac7a6119f5236493053d8839aac7214978f4d59a3d97adb67322a1923c85554880af7243c0faa759051b7ac292a381b');
INSERT INTO gateway_audit.records VALUES (-271350212409369, 'forwarded:1', '\x9aff9c83b9fbb106da8d08');
INSERT INTO gateway_audit.records VALUES (-264500518618758, 'forwarded:1', '\x9aff9c83b9fbb106da8d08');
INSERT INTO gateway_audit.records VALUES (-194511369934371, 'forwarded:1', '\x9aff9c83b9fbb106da8d08');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x9aff9c83b9fbb106da8d08');
INSERT INTO gateway_audit.records VALUES (-156263519838933, 'forwarded:1', '\x9aff9c83b9fbb106da8d08');
INSERT INTO gateway_audit.records VALUES (-92071435853396, 'forwarded:1', '\x9aff9c83b9fbb106da8d08');
INSERT INTO gateway_audit.records VALUES (-88280699580527, 'forwarded:1', '\x9aff9c83b9fbb106da8d08');
INSERT INTO gateway_audit.records VALUES (1798722778097704, 'forwarded:1', '\x28b52ffd4500018d02250a00d252371e603576208adefa672c90b150e49f0136041d8c98de94c82abceb926062188302b6ab1b4bda29ba424250fe79846320445748dae2a46cb92a7dcebdc79453996ae9d6eb5c38bdd4e7b7b0ea41c10f3cf140ca47d730113e12a193a0a2fb40f1f010811f130f15becd58691d083688c14527a2623719ac0e041be463e221113ecc820ac40838e5f0a840aa79db6c085264587df1a1463292e1ab84e711f0e09e0f781cc4f6c2ce17dbe453b6a6b45489eae495a46cebbaf8beb6e6ae544b0653c7eac10aa09cabb9d6b2bdbcb44b7592ed964b76dea97873f62befdd952200ae4506a1320108040ee60a6ee08a097011cd0a1732df951538ae0a728b650bd60b6b55729c9ee41150901a02fe16f6eae64221946e1dc04a80db72b77827f6306e711372793aab265e504a3364620126c940ae1b15a22ef724dc79506d0f32ea96151464dbc3');
INSERT INTO gateway_audit.records VALUES (-264500518618758, 'forwarded:1', '\xd0a0e783b9fbb1069e21');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xd0a0e783b9fbb1069e21');
INSERT INTO gateway_audit.records VALUES (-129473446547367, 'forwarded:1', '\xd0a0e783b9fbb1069e21');
INSERT INTO gateway_audit.records VALUES (-92071435853396, 'forwarded:1', '\xd0a0e783b9fbb1069e21');
INSERT INTO gateway_audit.records VALUES (1798722778702237, 'forwarded:1', '\x28b52ffd45000178029d0a0082553d1d6009eb105d04e17486bae32ddcb42182806237bb242939684840a0e044000d7e4eb1ab40c440ca05332b7aeab9767aec5aa2ee94dd6cd2b85279a89a77ec2095b655d5d36bee3c65b7fc52b157e91832b9ac9fc699b77f0bd0f009495ce57d64c821c237223c708538679568f0d0801f195a213679b18a56818851c0e2412c44f2c2985520627c64684684c9e128443920b067f0852847b9e24414947715180fbd8e7a6da18516ce1bd9800b789ffcc241414064032e7982e46081cdd1cc5162f79a4a3d95c71d938d9ca662dfc3f94f1bb59e142ad259bcab57603b7913f99e6d8cb596b673d351c9503379b4b6dcef76f431011f002d2501b2a7a682c95b85b3999ab38a614b05e1bfb299e6f5c29324d04b33d0248f8007d203f321885f51af6e221442e3d601ac04ac2d7785971b0c93d56c423e6a222664622d26c96cae1b15a22ef724dc79506d0f32ea9615aecf75f5');
INSERT INTO gateway_audit.records VALUES (-264500518618758, 'forwarded:1', '\xba86b184b9fbb106fc36');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xba86b184b9fbb106fc36');
INSERT INTO gateway_audit.records VALUES (-129473446547367, 'forwarded:1', '\xba86b184b9fbb106fc36');
INSERT INTO gateway_audit.records VALUES (-92214304154648, 'forwarded:1', '\xba86b184b9fbb106fc36');
INSERT INTO gateway_audit.records VALUES (-4908795638647, 'forwarded:1', '\xba86b184b9fbb106fc36');
INSERT INTO gateway_audit.records VALUES (1798722779305561, 'forwarded:1', '\x28b52ffd4500015a02150900e210311d6047eb4094916218114ff91c6df70602808b244994196f4b384c31310c848374b838538914eb7c717ffec4cefef1ff21d5a22ff735fcb83dad99451019cbce1d3574c2011fa6b3106521e33c38253ca9d28c984aa41868d3309538a8b8612a9122ce832ba64c0e43093d081a2c4425f4acb47c91026ea6721edf093debc2854bf29e2de0255120311820b860e257d09f5bf4aff6dfcd9ab4d61acc26be769451e657f397759837fb06e85fef450aba7720fb6b87bb5a5cfb1a32dbce714d6ac945d8011f00418400812f53c1e49ec2d94ccd3bc5b096827058d9cced7a01481238a519f0914740416a08f87bdbd521804268da3a809580b1e5aeee9e8260724513666712cb4c18844c2cc02419c875a342d4e59e843b0faaed4146ddb202e7fdc606');
INSERT INTO gateway_audit.records VALUES (-180479014599953, 'forwarded:1', '\xb2d9fa84b9fbb106d638');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xb2d9fa84b9fbb106d638');
INSERT INTO gateway_audit.records VALUES (-92214304154648, 'forwarded:1', '\xb2d9fa84b9fbb106d638');
INSERT INTO gateway_audit.records VALUES (-4908795638647, 'forwarded:1', '\xb2d9fa84b9fbb106d638');
INSERT INTO gateway_audit.segments VALUES ('forwarded:1', 1798722775005151, 1798722821029368, 15283);
INSERT INTO gateway_audit.segments VALUES ('ownership:1', 1798722775579740, 1798722823221621, 4677);
INSERT INTO gateway_audit.segments VALUES ('renewal:1', 1798722823204663, 1798722823204663, 778);
INSERT INTO gateway_audit.segments VALUES ('unchanged:1', 1798722775642702, 1798722823240827, 2050);
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 13:00:00+00', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 1, 0, 0, 0, 0, 0, 'key', 'oauth-client');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 13:00:00+00', 'e27f1729-0c63-45c5-9d99-0ec2867a3f42', 4, 0, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 13:00:00+00', '5ace400f-9974-4233-8336-bc2d8307d9d6', 3, 0, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 13:00:00+00', '981492e3-1712-4b2f-8081-5c4498588879', 3, 0, 1, 0, 0, 0, 'address', '127.0.0.1');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 13:00:00+00', '981492e3-1712-4b2f-8081-5c4498588879', 2, 1, 1, 6, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 13:00:00+00', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 0, 0, 0, 7, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 13:00:00+00', '6b2e6fa5-a206-4688-9857-5ee1d5c58750', 3, 0, 1, 1, 1, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 13:00:00+00', 'ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 4, 1, 1, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', 'e27f1729-0c63-45c5-9d99-0ec2867a3f42', 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', '5ace400f-9974-4233-8336-bc2d8307d9d6', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', '981492e3-1712-4b2f-8081-5c4498588879', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 1, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', '6b2e6fa5-a206-4688-9857-5ee1d5c58750', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', 'ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 13:00:00+00', 'e27f1729-0c63-45c5-9d99-0ec2867a3f42', 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 13:00:00+00', '5ace400f-9974-4233-8336-bc2d8307d9d6', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 13:00:00+00', '981492e3-1712-4b2f-8081-5c4498588879', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 13:00:00+00', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 1, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 13:00:00+00', '6b2e6fa5-a206-4688-9857-5ee1d5c58750', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 13:00:00+00', 'ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', 'e27f1729-0c63-45c5-9d99-0ec2867a3f42', 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '5ace400f-9974-4233-8336-bc2d8307d9d6', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '981492e3-1712-4b2f-8081-5c4498588879', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 1, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '6b2e6fa5-a206-4688-9857-5ee1d5c58750', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', 'ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_periods VALUES ('month', '2026-12-01 00:00:00+00', 20, 2, 4, 14, 1, 1440, 9);
INSERT INTO gateway_audit.usage_periods VALUES ('day', '2026-12-31 00:00:00+00', 20, 2, 4, 14, 1, 1440, 9);
INSERT INTO gateway_audit.usage_periods VALUES ('hour', '2026-12-31 13:00:00+00', 20, 2, 4, 14, 1, 3211, 9);
INSERT INTO gateway_audit.usage_writers VALUES ('6O2OQBOLL4HAHM6A6RUQYHEQWB', 9, '2026-12-31 13:13:45.112503+00');
INSERT INTO gateway_locks.additions VALUES ('days', 1, '2026-12-31 13:12:49.617204+00');
INSERT INTO gateway_locks.additions VALUES ('lines', 1, '2026-12-31 13:12:49.617204+00');
INSERT INTO gateway_locks.additions VALUES ('windows', 1, '2026-12-31 13:12:49.617204+00');
INSERT INTO gateway_locks.days VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2026-12-31 00:00:00+00', 1);
INSERT INTO gateway_locks.days VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2026-12-31 00:00:00+00', 3);
INSERT INTO gateway_locks.leases VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'KKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKK', '23b2b202-07c7-49e7-883b-11e87e91621f', 1798722775576645, '2026-12-31 14:12:55.576+00', '2026-12-31 13:12:55.576+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'migration', '8a15c0f6-b2f6-4035-b8b0-42def6205798', 1798722775586729, '2027-03-31 13:12:55.586+00', '2026-12-31 13:12:55.586+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('6b2e6fa5-a206-4688-9857-5ee1d5c58750', 'report:7', '0fed13aa-2e76-48d6-83e6-8e76283b0f6f', 1798722775613864, '2026-12-31 13:22:55.613+00', '2026-12-31 13:12:55.613+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'nightly.done', '15a2f16c-c960-49f2-a5c8-2759ba468c1f', 1798722775667983, '2027-01-01 01:12:55.667+00', '2026-12-31 13:12:55.667+00', 'cron-3 pid 4711 (started 2026-12-31T13:12:55.649Z)', false);
INSERT INTO gateway_locks.leases VALUES ('8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 'cleanup', '2bc1c806-84de-4890-9641-70dbbea080ef', 1798722775737487, '2026-12-31 14:12:55.737+00', '2026-12-31 13:12:55.737+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'report:7', 'b9500f9a-8e32-46c3-83b2-792fdc72fe5c', 1798722775597128, '2026-12-31 13:22:55.597+00', '2026-12-31 13:12:55.597+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.lines VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'report:7', '\x010000012b930bb0427a2cc3c6929000000000033563366635326535636362303463396400427a2cc3cf2a000043198fb72b3222502b930bb000003366306135323532646239313636343100427a2cc3cf56000043198fb72b5d18642b930bb000003763353739613762386664366237383200427a2cc3cf81d00043198fb72b87db0c2b930bb00000', '2026-12-31 13:15:42.469+00');
INSERT INTO gateway_locks.migrations VALUES (1, '2026-12-31 13:12:49.617204+00');
INSERT INTO gateway_locks.projects VALUES ('ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 0, 0, '2026-12-31 13:13:40.005499+00', '1970-01-01 00:00:00+00', 0, 0, '2026-12-31 13:13:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('6b2e6fa5-a206-4688-9857-5ee1d5c58750', 1798722775613864, 1, '2026-12-31 13:12:54.632927+00', '2026-12-31 13:12:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff0197', 1798722840081995, 0, '2026-12-31 13:13:59.100771+00', '2026-12-31 13:14:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 1798722823173351, 1, '2026-12-31 13:14:00.398511+00', '2026-12-31 13:14:00+00', 0, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 1798722775667983, 4, '2026-12-31 13:14:00.407813+00', '2026-12-31 13:14:00+00', 0, 0, '2026-12-31 13:12:00+00', 0, 0);
INSERT INTO gateway_locks.windows VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 3600, 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2026-12-31 14:00:00+00', 1);
INSERT INTO gateway_locks.windows VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 3600, 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2026-12-31 14:00:00+00', 3);
INSERT INTO gateway_locks.windows VALUES ('ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 43200, '30bb5746-c783-a528-e3cc-7d45af494d06', '2027-01-01 00:00:00+00', 2);
INSERT INTO gateway_locks.windows VALUES ('ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 3600, '00000000-0000-0000-0000-000000000000', '2026-12-31 14:00:00+00', 4);
INSERT INTO gateway_registry.changes VALUES (1, 'ad9e2e3e-01c6-48ec-b3a0-ed69435331b5', '2026-12-31 13:12:54.94+00', '895d6347-0ef0-41a9-b1c1-ac43eca561be', 'signup-1', 'e596de25-c96b-4449-9d0b-4245a0085d53', '', '{"billing_day":17,"burst":20,"concurrent_requests":5,"credits_per_minute":1000,"locks_per_minute":2400,"name":"acme","plan":"pro","requests_per_day":1000000000000,"requests_per_hour":9000,"requests_per_minute":600,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (2, 'c04f5061-812c-45b2-92ee-079a0453c6e3', '2026-12-31 13:12:55.012+00', '49d37fcc-fab7-4756-8cbb-47ff970370d7', 'signup-1', 'e596de25-c96b-4449-9d0b-4245a0085d53', 'key_5cf444ec1d5f5ca3', '{"sha256":"5cf444ec1d5f5ca3aafb1900b006abe33c1ce9b14cef1fc98e0fc7a76db48418","label":"server","last_four":"****","role":"service_role","permissions":["orders","locks.manage"]}');
INSERT INTO gateway_registry.changes VALUES (3, 'e6e0cae2-d1e3-4663-bbff-7dab30dfc768', '2026-12-31 13:12:55.061+00', '9b177f85-5572-4ac6-a0c3-9b0db54e56fe', 'signup-1', 'e596de25-c96b-4449-9d0b-4245a0085d53', 'key_a4a11678fc9e0d9b', '{"sha256":"a4a11678fc9e0d9b89fc666765f9d7e201ac872a22c2c24d77aba11c98eca53a","last_four":"HV6j","role":"anon","expires_at":"2112-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (4, 'e3f14309-28d7-47a7-a866-88a511c000f1', '2026-12-31 13:12:55.085+00', 'bdd4b64e-7928-4f76-828b-1b7fa0d58277', 'signup-1', 'e596de25-c96b-4449-9d0b-4245a0085d53', 'key_c219aaa87c45312c', '{"sha256":"c219aaa87c45312c1200d65b5891f509769364ae255037f3ce37c2570ed2df43","label":"leaked","last_four":"VE79","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (5, 'c16e8bf3-f8e8-49fc-bf28-26fa86a1c94c', '2026-12-31 13:12:55.138+00', '6e2061c0-c087-4003-8925-b725dd25d883', 'signup-1', 'e596de25-c96b-4449-9d0b-4245a0085d53', 'key_c219aaa87c45312c', '{"sha256":"c219aaa87c45312c1200d65b5891f509769364ae255037f3ce37c2570ed2df43","label":"leaked","last_four":"VE79","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (6, '7bb18aa4-eb0c-4238-a0aa-69906e4586fb', '2026-12-31 13:12:55.204+00', 'd1df0d32-4936-45a0-9eb0-e152e4253324', 'signup-1', 'e596de25-c96b-4449-9d0b-4245a0085d53', 'key_fbadc624e2e92006', '{"sha256":"fbadc624e2e92006342928f4239b9a237838c9cef6561ee981d60afb2a397f5a","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (7, 'fd12e939-0b37-48fd-8b09-7ceb1dbab877', '2026-12-31 13:12:55.237+00', 'eb081993-a276-4a25-8f75-4ff305ceaac5', 'signup-1', 'e596de25-c96b-4449-9d0b-4245a0085d53', 'key_fbadc624e2e92006', '{"sha256":"fbadc624e2e92006342928f4239b9a237838c9cef6561ee981d60afb2a397f5a","last_four":"****","role":"service_role","expires_at":"2020-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (8, 'd6bdb6ff-b72c-4295-acee-23614f6f9eb0', '2026-12-31 13:12:55.274+00', '62ddbaff-25c3-497c-8c55-64b21dc5bb6c', 'signup-1', 'e596de25-c96b-4449-9d0b-4245a0085d53', 'deploy-1', '{"revoked":true,"signed":true}');
INSERT INTO gateway_registry.changes VALUES (9, 'ed55436b-a9a8-4683-ae2f-ebc408e1233c', '2026-12-31 13:12:55.296+00', 'eeca5bbf-2687-432b-a520-f8aff56d7e4e', 'signup-1', '534c7ce7-e54e-4314-8748-1c3e75378f09', '', '{"name":"gone","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (10, '66dd1062-cc67-470a-81fb-5cb47336cc35', '2026-12-31 13:12:55.325+00', '25b5079b-6054-4e70-91de-649f79e0bbcc', 'signup-1', '534c7ce7-e54e-4314-8748-1c3e75378f09', 'key_c0db181caffc1029', '{"sha256":"c0db181caffc1029c9ffc74fd8a3581c1f39293a1abf4f6a64548e5dc547a2f1","last_four":"eDtP","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (11, '4232fd7c-942f-44d1-9b4f-13bf3479ba3f', '2026-12-31 13:12:55.348+00', 'ef4da7a3-9474-472f-89d8-1a3144e2c23c', 'signup-1', '534c7ce7-e54e-4314-8748-1c3e75378f09', '', '{"name":"gone","plan":"free","removed":true,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (12, 'c7ca2954-eb15-4297-8bd2-ad8952ebde6b', '2026-12-31 13:12:55.348+00', 'ef4da7a3-9474-472f-89d8-1a3144e2c23c', 'signup-1', '534c7ce7-e54e-4314-8748-1c3e75378f09', 'key_c0db181caffc1029', '{"sha256":"c0db181caffc1029c9ffc74fd8a3581c1f39293a1abf4f6a64548e5dc547a2f1","last_four":"eDtP","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (13, 'e02a2df9-3864-4d6a-8475-0bd088b997de', '2026-12-31 13:12:55.429+00', 'e23a874a-7a48-4b44-af91-29eb27652f49', 'signup-1', '8f0d4b74-33c5-4104-b8d1-d60df228df51', '', '{"name":"unpaid","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (14, '6942caa4-b27c-4ea6-abeb-38b6e5c6573e', '2026-12-31 13:12:55.453+00', 'f40b896c-ae3c-442b-b7ac-d074f795cc74', 'signup-1', '8f0d4b74-33c5-4104-b8d1-d60df228df51', 'key_d7faeec3c107425a', '{"sha256":"d7faeec3c107425a6667b96c8029abeab012552d45a900e7c1dc208be026ccb0","last_four":"Tk11","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (15, '8bf45925-5f8a-4df9-ba7f-fc1afc3f8b71', '2026-12-31 13:12:55.473+00', 'e148a7dd-eccb-47d2-88a3-998bc68817af', 'signup-1', '8f0d4b74-33c5-4104-b8d1-d60df228df51', '', '{"name":"unpaid","plan":"free","suspended":"fully"}');
INSERT INTO gateway_registry.migrations VALUES (1, '2026-12-31 13:12:49.983798+00');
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
