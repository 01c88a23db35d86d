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
INSERT INTO gateway_audit.additions VALUES ('history', 1, '2026-12-31 20:19:01.411344+00');
INSERT INTO gateway_audit.additions VALUES ('history', 2, '2026-12-31 20:19:01.411344+00');
INSERT INTO gateway_audit.additions VALUES ('lists', 1, '2026-12-31 20:19:01.411344+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 1, '2026-12-31 20:19:01.411344+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 2, '2026-12-31 20:19:01.411344+00');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'store', 'origin', '{"began":"2026-12-31T20:19:02.215714968Z"}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '0c1f7a3e-52d9-4b86-a7e4-93b6d1f08c25', 'export:sk-lockgw_CZ72FlvBHkemALXrpaJOQpHVYFlnkC7b2Tx8eX', '{"first_attempt":"2026-12-31T20:19:14.379Z","overdue_seconds":129600,"overdue_set":"2026-12-31T20:19:14.479Z","last_failure":{"worker":"worker sk-lockgw_CZ72FlvBHkemALXrpaJOQpHVYFlnkC7b2Tx8eX","started_at":"2026-12-31T20:19:14.379Z","ended_at":"2026-12-31T20:19:14.479Z","reason":"rejected sk-[token]","duration_seconds":0.1},"start":{"started_at":"2026-12-31T20:19:14.379Z"}}');
INSERT INTO gateway_audit.lists VALUES ('keys', '6b2e6fa5-a206-4688-9857-5ee1d5c58750', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T20:19:12.732Z","last_used":"2026-12-31T20:19:12.774Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T20:19:13.146Z","last_used":"2026-12-31T20:19:13.398Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '0c1f7a3e-52d9-4b86-a7e4-93b6d1f08c25', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T20:19:13.498Z","last_used":"2026-12-31T20:19:14.524Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '981492e3-1712-4b2f-8081-5c4498588879', 'website', '{"role":"anon","first_used":"2026-12-31T20:19:14.515Z","last_used":"2026-12-31T20:19:14.515Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '981492e3-1712-4b2f-8081-5c4498588879', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T20:19:12.43Z","last_used":"2026-12-31T20:19:12.989Z"}');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'gateway', 'ZTO5NMUZHF2MQMF2GGBLXPT62G', '{"gateway":"vm-28444","reported":"2026-12-31T20:20:01.370316387Z","written":"2026-12-31T20:20:01.350298602Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '981492e3-1712-4b2f-8081-5c4498588879', 'leaked', '{"role":"service_role","permissions":["*"],"revoked":true,"first_used":"2026-12-31T20:19:17.62Z","last_used":"2026-12-31T20:19:17.62Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 'oauth-client', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T20:19:17.803Z","last_used":"2026-12-31T20:19:17.803Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T20:19:17.956Z","last_used":"2026-12-31T20:19:18.366Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'e27f1729-0c63-45c5-9d99-0ec2867a3f42', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T20:19:19.589Z","last_used":"2026-12-31T20:19:20.42Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '5ace400f-9974-4233-8336-bc2d8307d9d6', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T20:19:21.075Z","last_used":"2026-12-31T20:19:21.075Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '8084e4eb-54f3-46f9-b50e-f69995425f36', 'signup-1', '{"role":"service_role","permissions":["registry.manage"],"first_used":"2026-12-31T20:19:08.258Z","last_used":"2026-12-31T20:19:11.253Z"}');
INSERT INTO gateway_audit.lists VALUES ('admitted', 'all', 'credentials', '[{"project_id":"5ace400f-9974-4233-8336-bc2d8307d9d6","hash":"12830537474824450088","used":1798748361},{"project_id":"981492e3-1712-4b2f-8081-5c4498588879","hash":"123807924855614689","used":1798748351,"public":true},{"project_id":"e27f1729-0c63-45c5-9d99-0ec2867a3f42","hash":"1418972380290914771","used":1798748351},{"project_id":"8339dfe6-3945-4c0c-a49c-daa988bc5ad7","hash":"4311061085300439481","used":1798748351},{"project_id":"981492e3-1712-4b2f-8081-5c4498588879","hash":"7249287405319815280","used":1798748351},{"project_id":"6b2e6fa5-a206-4688-9857-5ee1d5c58750","hash":"7863540404822459071","used":1798748351},{"project_id":"ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e","hash":"12376292266468330717","used":1798748351},{"project_id":"0c1f7a3e-52d9-4b86-a7e4-93b6d1f08c25","hash":"14758317202646375596","used":1798748351},{"project_id":"8339dfe6-3945-4c0c-a49c-daa988bc5ad7","hash":"15875558748965777697","used":1798748351}]');
INSERT INTO gateway_audit.lists VALUES ('registry_receipts', 'all', 'receipts', '{"receipts":[{"number":15,"stamp":"1328da77-66b5-4966-a1d4-dbfd84814a75","time":"2026-12-31T20:19:11.628Z"}]}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 'backup', '{"first_attempt":"2026-12-31T20:19:13.148Z","overdue_seconds":129600,"overdue_set":"2026-12-31T20:19:13.286Z","last_failure":{"worker":"cron-3 pid 4711","started_at":"2026-12-31T20:19:13.148Z","ended_at":"2026-12-31T20:19:13.286Z","reason":"exit code 1","duration_seconds":0.138},"start":{"started_at":"2026-12-31T20:19:13.148Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 'cleanup', '{"first_attempt":"2026-12-31T20:19:13.404Z","overdue_seconds":400000,"overdue_set":"2026-12-31T20:19:13.404Z","start":{"started_at":"2026-12-31T20:19:13.404Z","worker":"cron-3 pid 4711","owner":"8a3a6909057fdd22","expires_at":"2026-12-31T21:19:13.404Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '981492e3-1712-4b2f-8081-5c4498588879', 'nightly', '{"first_attempt":"2026-12-31T20:19:12.84Z","overdue_seconds":129600,"overdue_set":"2026-12-31T20:19:12.923Z","last_success":{"worker":"cron-3 pid 4711","started_at":"2026-12-31T20:19:12.84Z","ended_at":"2026-12-31T20:19:12.923Z","duration_seconds":0.083},"period_seconds":43200,"start":{"started_at":"2026-12-31T20:19:12.84Z"}}');
INSERT INTO gateway_audit.lists VALUES ('gateways', 'all', 'DLSUNTB6ENFMPJMW7YZMPTCUGA', '{"name":"vm-28444","version":"0.17.0-dev.gea9607c","policy_version":"e96816c910e4","warnings":["requests were billed an estimate in the last five minutes, on /chat (lowered_number): a stream reported a number and later a lower one, and the higher one was billed; have the API send only true totals, or sell another endpoint","requests were billed an estimate in the last five minutes, on /answer (no_number): a response had no whole number in its cost field; check the route''s cost_field, and have the API send its usage in every response, uncompressed. An OpenAI-style chat stream needs stream_options.include_usage","a key with a scope but no list of permissions was used in the last 15 minutes: OAuth''s scope claims (scope, scp) don''t limit a service-role key, so it has all permissions; add permissions to its claims or, if its issuer is in the policy, to that issuer''s rule. The service log has its project and id"],"problem_count":0,"failing_instances":[],"failing_issuers":[],"problems":[],"secret_fingerprints":["939d84bb"],"policy_loaded_at":"2026-12-31T20:19:00.064Z","revocations_digest":"c23177a763e2","signing_keys_digest":"2f64fccbb5a4","registry_change":15,"open_streams":1,"started_at":"2026-12-31T20:19:02.128Z","reported_at":"2026-12-31T20:19:52.196Z","uptime_seconds":50,"silent":false,"has_usage_heartbeat":true}');
INSERT INTO gateway_audit.migrations VALUES (1, '2026-12-31 20:19:01.411344+00');
INSERT INTO gateway_audit.notes VALUES ('inherited', '32');
INSERT INTO gateway_audit.notes VALUES ('unindexed', '1798748342092485');
INSERT INTO gateway_audit.notes VALUES ('gateway:A7IWN2673XDDP724HIWSVJIY5O:ids', '73 1798748416878302 1798748438126331 vm-28444');
INSERT INTO gateway_audit.records VALUES (1798748349028685, 'forwarded:1', '\x28b52ffd4500017b00b50500628b221e6069d800588b884bd5e8e824f4d79c51b94e6f6e6e4a4a5a0947ffd8f20286050055653c41c21123460cae1a3163ae13cd76c292c67aaa4e6775fa2bc63a5a3474c687e33010a0b038381489b5b81b20142414c76617d472ced9feb2927e7af5d95a9e962e65634d7372b92061439c43180a5c1eefdbd7b72a199cadb76e3e42467f58f4ac2a21733a0d007b7bf0bae50c6e75d780c47912225f5144001c66261c0f76234ed4e59e843b0faaed4146ddb202b9c63033');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x9ae592c6f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-137281129334461, 'forwarded:1', '\x9ae592c6f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-67713329171987, 'forwarded:1', '\x9ae592c6f7fcb10600');
INSERT INTO gateway_audit.records VALUES (1798748349726750, 'forwarded:1', '\x28b52ffd45000101021d0700e2ce2a1e7049d8018038226a0081dad97613df2e0d00c132b48c6cca276555bc87038b4ddcfb589d93bfac4a863b7fade1ff31ff5f4307bda94346b12b4043c0ee76da01039223474ca66982bb782c9681f19a861f65d1b44cd5236b856b58d2b2c37907af8dc32010185828148e046229d0121610108983f54b6e71777e5b5790f9f39afe16436bd7f6351663749791f81d1c0f9705a896686c505dfdf561456614b6a5e26b2a753247ae4e971411000d2eb3c801c509e223dcce07eec1f79633bbd5dd1912a79410598c224033c10d66c2f16037e2445dee49b8f3a0da1e64d42d2b1f9b605f');
INSERT INTO gateway_audit.records VALUES (-245020088080819, 'forwarded:1', '\xbc80e8c6f7fcb106f2d90e');
INSERT INTO gateway_audit.records VALUES (-191112061459198, 'forwarded:1', '\xbc80e8c6f7fcb106f2d90e');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xbc80e8c6f7fcb106f2d90e');
INSERT INTO gateway_audit.records VALUES (-137281129334461, 'forwarded:1', '\xbc80e8c6f7fcb106f2d90e');
INSERT INTO gateway_audit.records VALUES (1798748350035009, 'forwarded:1', '\x28b52ffd4500011702fd070082502f1e606b6c60b3b13bcd6e6ea1a5b456d32db0436c2b2b2b22523e0f6c31039fac459169635a7d18f77f1d0f1a8d71200964001158e4eca306694aec372942e5e798fc5263beb39a2fbd3ef23f000f01ccec7a080e59b06039eaeb653d9346631cbf7afa959a5ded96bd3a67c99766b54bad9812fd480e038282c60243b250b4853c858604c522e97da36c1042fdd7d0a843df7cfb6c4e356eece8bdabba995e102250225013b9a779edcc7ddbc2d6c3ce11ab4bbbf8dc5bdd51a9fd41141500029300b935f760142e099ec8465100ea10c437b89d07dc83eb2d5776abbb33244e2921b218458066821bcc84e3c16ec489badc9370e741b53dc8a85b56caa6f178');
INSERT INTO gateway_audit.records VALUES (-239940632383176, 'forwarded:1', '\x82d18dc7f7fcb106928911');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x82d18dc7f7fcb106928911');
INSERT INTO gateway_audit.records VALUES (-167125177126764, 'forwarded:1', '\x82d18dc7f7fcb106928911');
INSERT INTO gateway_audit.records VALUES (-137281129334461, 'forwarded:1', '\x82d18dc7f7fcb106928911');
INSERT INTO gateway_audit.records VALUES (1798748350206534, 'forwarded:1', '\x28b52ffd4500018100e50500c2cb231e80294da01dc8b629a0563b496a5ea29db91489dcb469a79fc474c2224608000d019999d0070c2f57ae203cbf72f8278b6660ac41a4cbf09843b3419639214fff1c9a97e2ad5f321283406060a150481288a6b8131610108944cd1ecca394d275bbc3ac56d366f398b56c992e2942f5a3e9cafd503f0e0b6e8cb7a2fad911ed21c4b89abc90492bda34a206adbd070d00817bf0bde5cc6e757786c429254416a308d04c708399703cd88d3851977b12ee3ca8b6071975cb0a7b6d2ab0');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x8cc9a2c7f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-137281129334461, 'forwarded:1', '\x8cc9a2c7f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-69530103191025, 'forwarded:1', '\x8cc9a2c7f7fcb10600');
INSERT INTO gateway_audit.records VALUES (1798748350548315, 'forwarded:1', '\x28b52ffd450001220235080012d13120606bdac06663275ea63dfeee6ed98b2cc49ed0c644764556a4ec6e028090cb01ba8c18bf8521e1c19662a1305010f0b641687973cd2e4c6fd0ef5bfd5a4b7baef0ef97ff532b808880dd6d3d058844104104a933424e66f6599fcab47e4ff48fb03047a22ccc9134a3e8b4a46c143bb35aba5eb997acd8fd51fcc44e94a460602170b03438280d066bc87b3c2c301aca318d75d9dd4f3b869ccedbd9336df9125bb68dede89c8bac0866c23381ba48739a77f21142ebbc5acf5b79d2adf69e3acac7dfcd5ac2130039ae591e5734b4b9d0a200d419344f733b7fb9078f5cce18970c0027d18d0991e528029c094333138e07bb1127ea724fc29d07d5f620a36e59014cd0c15b');
INSERT INTO gateway_audit.records VALUES (-197425830057223, 'forwarded:1', '\xb6a5ccc7f7fcb106aa8e16');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xb6a5ccc7f7fcb106aa8e16');
INSERT INTO gateway_audit.records VALUES (-161705440352924, 'forwarded:1', '\xb6a5ccc7f7fcb106aa8e16');
INSERT INTO gateway_audit.records VALUES (-137281129334461, 'forwarded:1', '\xb6a5ccc7f7fcb106aa8e16');
INSERT INTO gateway_audit.records VALUES (1798748350774512, 'forwarded:1', '\x28b52ffd4500017a00b50500528b221e6069d800588b884bd5e86822f4d710062098965c92dc94b4128efeb1e505860580cc5c3c41c21123460e6232d173c7e9cc28c619a9d7cf363f57c92333f84ddd275b0fc761204061717028126a7137402848280e5396622a339b7565dae765f265a5be55aa5c5b653bbaacc40ec1873014b872bc1b54e6246e55e57ea3ed23a4f2ba9d5e967189e6020d007a7b70bae5ec6d75d77fc4f911225f5144001c5e261cef7523ced3e55e833b0faaed4146ddb2023412cfdf');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xe0f3e7c7f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-137281129334461, 'forwarded:1', '\xe0f3e7c7f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-136992583342555, 'forwarded:1', '\xe0f3e7c7f7fcb10600');
INSERT INTO gateway_audit.records VALUES (1798748350998849, 'forwarded:1', '\x28b52ffd4500018100e50500c2cb231e80294da01dc8b629a056bd85ec971ecc587aa7c8debf534a623a61112304000d01ff55fa8001cb952b297f5352119305333014c15b66e142b639a955bf99fb389456c86efa1e2331080406160a852481600a74c20202229120d34efea82a6a6677d6dad06dda8f979d5d9d4275e70e3a550e0f8a87cb02344e34da6351d935f6279b23a91732f7627b27bab649a50d00817bf0bde5cc6e757786c429254416a308d04c708399703cd88d3851977b12ee3ca8b6071975cb0acddb6e09');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x82a583c8f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-137281129334461, 'forwarded:1', '\x82a583c8f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-96594737102691, 'forwarded:1', '\x82a583c8f7fcb10600');
INSERT INTO gateway_audit.records VALUES (1798748351230420, 'forwarded:1', '\x28b52ffd4500017e00e5050092cb231f6069da00b08d38a1b38c6df7b6fd154d596e8b4994999999e8a808a2918001000b01aa7af0040957ac583198d7250d3b9d21891c92d0ba39a8af2bf58731fe24848ca235240603610c18020a8b834491508bbb014241429170ae45ddeee675658bde8bf5b9748f942a3d7616cdd8325ab93bf41d0c1197c73b275ec771a43386f06ffbfc2cebcfac7e2a959dea020d007e7b70bce56c6ec9c08344ff13221f52243c134661261c0f76234ed4e59e843b0faaed4146ddb20213d5a896');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xa8c79fc8f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-137281129334461, 'forwarded:1', '\xa8c79fc8f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-17353037235030, 'forwarded:1', '\xa8c79fc8f7fcb10600');
INSERT INTO gateway_audit.records VALUES (1798748351541297, 'forwarded:1', '\x28b52ffd450001fb016d0700024f2b1f504be000f82f8e16df606f4b76451afc12d1b0c84a71a294cfa903206478018c4cf01c0eecc02010487cf3f13cd72874d055a5bdfea25be55fd264ce1ca36771027808f8cfe5101a922041724a63137ce6d5d2a6ab59d7b9c2161d3bfb35537cb9b9184d330ec360c061b17028126c91a7c09090501c6b9a966b776f3b869aaedbfe4cbb5e6267676465ee4da38564223a11580ad25cc9db726da9132223bdeee63bddbf960d9dd255f2940714000dae5908f7d6fdad33209139bc00d42188cf6f3bbfb707af5bcee056770d489c2721f2154504c06166c2f16037e2445dee49b8f3a0da1e64d42d2ba48ea0c3');
INSERT INTO gateway_audit.records VALUES (-274703920348687, 'forwarded:1', '\xe2c0c5c8f7fcb106a6fc11');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xe2c0c5c8f7fcb106a6fc11');
INSERT INTO gateway_audit.records VALUES (-137281129334461, 'forwarded:1', '\xe2c0c5c8f7fcb106a6fc11');
INSERT INTO gateway_audit.records VALUES (-15110213219199, 'forwarded:1', '\xe2c0c5c8f7fcb106a6fc11');
INSERT INTO gateway_audit.records VALUES (1798748351831607, 'forwarded:1', '\x28b52ffd450001d2013d0700928e291e6069d801b08d38517521a3972ac504c706892dd94d76b331f524591238016b47708fcdb1973357cf7a23b4ac93cc147b67612a2abfc762766800c8ccbe3258305248217c9c4a182d0fd2a4c85b11d7fd16d4e767f99f2e5b435d30210ec48080228080a191703016dfb042503858308ec5a497eaee9bea8b9af2b4599852cb7c7e7669eb552ee64acc126e89720ac33aab45bd7fe6bdebac84c7d4de66e5b9abe73dfb3301140061ad59597b83df9a21892c8305a0f8407c808bf8be3df8dd7226b7646041a2bf0991ef28129c094333138e07bb1127ea724fc29d07d5f620a36e5901353238fc');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xeef8e8c8f7fcb10692c90c');
INSERT INTO gateway_audit.records VALUES (-137281129334461, 'forwarded:1', '\xeef8e8c8f7fcb10692c90c');
INSERT INTO gateway_audit.records VALUES (-100414129532797, 'forwarded:1', '\xeef8e8c8f7fcb10692c90c');
INSERT INTO gateway_audit.records VALUES (-68683789440370, 'forwarded:1', '\xeef8e8c8f7fcb10692c90c');
INSERT INTO gateway_audit.records VALUES (1798748351959419, 'forwarded:1', '\x28b52ffd450001fd01750700d2d02d1c7049d801308a881a40a0768d4d7e7ea71f6292ee26bbf3495915efe16c4c5a8ddfb4efbd5f0a119b428ab41c195dc7f76d99fa2eaf6d7ded9e0d3305f5cbe89f2a6bb4ce3dd75bc294dc002c04a86a6311241c3162a4a076218e87021a285262e17470d340959f4ef59fd6ad81ca309a39ebe22814120707e280125706080507c4c1991675dd9d5321db539e582b936e1da448dbfa0cd9ddb8c99dc1cf6028705978c5bc05a5bdb9c92fbbe255d8b4383b8bfb143cd31100052e5313384f05a843109fe076fe6f0f9eb75cd52d19ac90e88584c85214019889cd83dd881375b927e1ce836a7b9051b7ac13bcae08');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xf6c5f8c8f7fcb106beb008');
INSERT INTO gateway_audit.records VALUES (-137281129334461, 'forwarded:1', '\xf6c5f8c8f7fcb106beb008');
INSERT INTO gateway_audit.records VALUES (-135585058741957, 'forwarded:1', '\xf6c5f8c8f7fcb106beb008');
INSERT INTO gateway_audit.records VALUES (-45400575380678, 'forwarded:1', '\xf6c5f8c8f7fcb106beb008');
INSERT INTO gateway_audit.records VALUES (1798748352243440, 'forwarded:1', '\x28b52ffd4500015500c5040042891c1a80391dd8413c4382b36f69b6ef0c6a5ba6bbc96ec2639822400f804560773dad90c073e78e91c8c659cd46250b2220020573689444316806c492284debe25cfeff5ea68e93fdea355dcb96d4aaf573767d6fbf3b89c7e3713940b544ebc34488a11623a90d3fb921d735575486562265ee0b00557bf0a7e54c69c9408be85c14119889cd83dd881375b927e1ce836a7b9051b7ac16ef2494');
INSERT INTO gateway_audit.records VALUES (-217953192391430, 'forwarded:1', '\xe09b9bc9f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xe09b9bc9f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-137281129334461, 'forwarded:1', '\xe09b9bc9f7fcb10600');
INSERT INTO gateway_audit.records VALUES (1798748352505053, 'ownership:1', '\x28b52ffd6501ad03850800d2d02c1c7049c2001c453a62db624bc827e96e0420b4f826bbd91adeeeff7e99aa58eaaebab0886f5c5dcbccd558ba67781837f2d612201286f9de7c95e593ef798cd098825e9554188d10d6cf1c39c0424066fe289160a54a153ede2c86668c9c98a7f8e437d7a619a7e120100c48060789a1c5eaed2db67194d114488e82e440a1f9bfbe330d257b9d902b92ced8088febb437632d1766393bb41dea060ce98cf6cea969e3e78ed3fe1484a849dae391e9c3d647032220a0020821b00f318bf18e5062afccd380d0d4ce98cbedc000d68691a004c5a97993741ed2832bca95a1e30ac571e7005c1e4b0be2f4aa987803634fe426009374d5038716c830ce5326ad47214fe548839d31d57e905167ac36ce802d');
INSERT INTO gateway_audit.records VALUES (-190284436978145, 'ownership:1', '\xba93bbc9f7fcb106949d05');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xba93bbc9f7fcb106949d05');
INSERT INTO gateway_audit.records VALUES (-104718045556771, 'ownership:1', '\xba93bbc9f7fcb106949d05');
INSERT INTO gateway_audit.records VALUES (-92491292196949, 'ownership:1', '\xba93bbc9f7fcb106949d05');
INSERT INTO gateway_audit.records VALUES (-80116572694777, 'ownership:1', '\xba93bbc9f7fcb106949d05');
INSERT INTO gateway_audit.records VALUES (-58840433578593, 'ownership:1', '\xba93bbc9f7fcb106949d05');
INSERT INTO gateway_audit.records VALUES (1798748352762291, 'ownership:1', '\x28b52ffd65013003d50800b212311c7009da001c81d6d8a3e1eca5cd7b55e136f2949414a979e2fa674d11bb04c1cb25999dd9477b3366ad283bedb1edef5974296df59ed4cf5a6c586a8bc1090d27a26663761b747c887eed5469620add6a253457b6e56037022c04a8eab10a128e30c288c6d6239e899d885fdcbcf6491bdfb51ad0c08121cbe0701ca3c920359613cd3db70b84e370908e23111c0705d2fff744f56cdded65a0d1c2ebab4c48f44ec8e137ed4be015e40a4381cbc22b2e7cc5b034dcf4623e53594eebc65fa791b26a071e000253c1c8c06d0d5900c812200d05d2e201e903f32110df06d1790ce2e01204570ec4b80682e37f0d00fcd63082fcf5aafae29dbe9eed2d09aa97ae8c9703db35a2b82e0a89ba1c9170674cb53dc8a85b56c6561c5e');
INSERT INTO gateway_audit.records VALUES (-207527446966166, 'ownership:1', '\xe6c6dac9f7fcb106d4c611');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xe6c6dac9f7fcb106d4c611');
INSERT INTO gateway_audit.records VALUES (-128622777924045, 'ownership:1', '\xe6c6dac9f7fcb106d4c611');
INSERT INTO gateway_audit.records VALUES (-125187964627224, 'ownership:1', '\xe6c6dac9f7fcb106d4c611');
INSERT INTO gateway_audit.records VALUES (-58840433578593, 'ownership:1', '\xe6c6dac9f7fcb106d4c611');
INSERT INTO gateway_audit.records VALUES (-44319417477472, 'ownership:1', '\xe6c6dac9f7fcb106d4c611');
INSERT INTO gateway_audit.records VALUES (-33030299099195, 'ownership:1', '\xe6c6dac9f7fcb106d4c611');
INSERT INTO gateway_audit.records VALUES (1798748352792904, 'unchanged:1', '\x28b52ffd450001dc00650600f28b241e6069d301005ba5aa38d446d944246d8820a05e92ddd82667054d004e7027860563f9e57c4142e1280c03c0c8ccc652209c316386714d4d1fa61740e795c42fe7316def380f69e0e07094c14241a8e8c83ba143f420949427501609a6dc8a34ddbf166b7b756fd61a9ed293ec23b2eeda7e24b3c143f8210c03ee28bcda734649fab4e6549c1ea9e39bb57fa7d0933e350b12004e64fe780f1ebc5cf5ae0532c4e5a5ce31e920f8c4e0e23530e28554a5c403ed1adbdb2188eba285a8cb3d09771e54db838cba6505144705d3');
INSERT INTO gateway_audit.records VALUES (-240824317135383, 'unchanged:1', '\x90a5dec9f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\x90a5dec9f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-135337004273824, 'unchanged:1', '\x90a5dec9f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-125187964627224, 'unchanged:1', '\x90a5dec9f7fcb10600');
INSERT INTO gateway_audit.records VALUES (1798748352942578, 'ownership:1', '\x28b52ffd65014703fd08001211311f7069da1041e85fa67d7d7c43d84444ab0100a125853625e530c0e6ffddc301cd6d560fafa341a5248e808335d6da5a098c03391a8a04465b06949248fe5cf7fcc6b512e34465ea5b8dfc14311feb39979b09993740c3c1ccae77a090060d9ad63cc7f86154fd47763debdcfe8d90339b0f0c8170d85b28cb626c89a194efecf8276350340a08108ba5192ccac2b7bb1f7fe6752e1dfd12557c9a9db74d9fd37ff1fbf0bad1443e115481dcd33c84b03f25eb8a10bb24a9747a129f4acfaef5d7595b011e0001b3c0785243a001bc9b41e61a0bf2e611241823c3806610e921101f06d1f90ae2e00f04570bc4380582837f0d0006d53002fbe555c0c5f9ce98372f985eba225e0e68d7d8d2ba68e1e972afc19d07d5f620a36e5901edcdfd0f');
INSERT INTO gateway_audit.records VALUES (-236696277376127, 'ownership:1', '\xe4c7f0c9f7fcb106d08406');
INSERT INTO gateway_audit.records VALUES (-223277694156314, 'ownership:1', '\xe4c7f0c9f7fcb106d08406');
INSERT INTO gateway_audit.records VALUES (-213047424049670, 'ownership:1', '\xe4c7f0c9f7fcb106d08406');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xe4c7f0c9f7fcb106d08406');
INSERT INTO gateway_audit.records VALUES (-58840433578593, 'ownership:1', '\xe4c7f0c9f7fcb106d08406');
INSERT INTO gateway_audit.records VALUES (1798748353048681, 'unchanged:1', '\x28b52ffd4500010e01dd0600c2cc2620506bda00303134bed1120be32142aa2556551596923b3fe5c25198e966124118000f01ff192d81e1cc31c72c6a1b56c42771c7eed822bdc4464dfe72af22b10714e77c24b52c64591038eef6476a281c6989b2182a51927140580c0a1a4942d45aea60290dbdccacdc3f43edf8b011e0e286b767a9b07fdcc75f6e731b3c441fe260e2d2f00ce5551f3d42491786b022b6e8b74c49ad7311297c14000ec4c111084e0b88c104049bfd8ec86200ad2510f8f52a7ccd6b95e8b2e91cbc97d6698d1eaccbd1d59573ae1b15a22ef724dc79506d0f32ea96156b0753d1');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xd2c1fdc9f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-152457354164958, 'unchanged:1', '\xd2c1fdc9f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-132697126993260, 'unchanged:1', '\xd2c1fdc9f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-58840433578593, 'unchanged:1', '\xd2c1fdc9f7fcb10600');
INSERT INTO gateway_audit.records VALUES (1798748353248752, 'ownership:1', '\x28b52ffd4500011601250600a24b221c80076d00cca86ce59ffd4435510eb3c8c89614da9424371832014cbd00090199b9c5080e4e8e1cd1f2b3e4f75f31ba7934b8a9cb7af6d724d4c081402b301c9d8e4a2dee35e61806e9c1a0d0281dab7018105421d369971152d69cc8fa3acd24a39d6528465ce59ff7e409bee01757048e566e6795665d7809f5b6acd8b653da39b9ac186b75390e130016c4c12108ce1688710a0407ff1a000caa6104f62b51c0ef7c67ce5b624d2f5d112f07b46b40715d1412753922e1ce986a7b9051b7acd25f8e2f');
INSERT INTO gateway_audit.records VALUES (-226632814113177, 'ownership:1', '\xe0f795caf7fcb10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xe0f795caf7fcb10600');
INSERT INTO gateway_audit.records VALUES (-98101833748991, 'ownership:1', '\xe0f795caf7fcb10600');
INSERT INTO gateway_audit.records VALUES (-82518885418086, 'ownership:1', '\xe0f795caf7fcb10600');
INSERT INTO gateway_audit.records VALUES (1798748353534482, 'ownership:1', '\x28b52ffd65017f05b50d00e21b491d606be8b36e9b16d351efe5134258e802c071b39bec66fb316b5530c19def8e6cde3f2e6c99fffff52f8110ae9e843611af988940c8560eb75a2649ba113c2406c4e2381e14168f5b72884d7e69ea52ec46eb116ea52c9ddc31edfcf5d7774df5f2bfe9d4f69ada5daddbd3651237739b44471ef3ba4d4d8dd51411a1a4d7de9e4b167794d438dd6e9cfee9df274b7362d285bd5f898b165a72cabc7eff79800885aa3ad641c3218618d2c888882d1a6ebb5e6ebab67fabe7218652a3a0248a8562a1c1a0901e0406c14011a01870bdbbd6042a48486439101ec75c2294fef82e275b3a8181718a7924c603c1a151d963dcbf1454e7b5d4b1a3b5fa599c12f499cecdeae98d48dee26f6128705978c5a87ec90c6d4aacf4ba14f2d57a844aed9eb46a2c3920c04208448c0f31cbf142d86108351e99a1073330645f31780c82a4e1c2d1ebac3904c8d75e34068989f02217094af05136200e6c192297dda136940630088e2dd81b4a5a323c5419adbb809e1e125f8c3aef8283a3c01509c78d084705034c83038ce00189f22e8072ed3f25983f9b3c676b7aba220e07b40d60d649369beb51216ab827e1e641350f32eaa0150d1f54ff');
INSERT INTO gateway_audit.records VALUES (-226632814113177, 'ownership:1', '\xa4e8b8caf7fcb106e09019');
INSERT INTO gateway_audit.records VALUES (-190499078871506, 'ownership:1', '\xa4e8b8caf7fcb106e09019');
INSERT INTO gateway_audit.records VALUES (-174868371192053, 'ownership:1', '\xa4e8b8caf7fcb106e09019');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xa4e8b8caf7fcb106e09019');
INSERT INTO gateway_audit.records VALUES (-163232151891870, 'ownership:1', '\xa4e8b8caf7fcb106e09019');
INSERT INTO gateway_audit.records VALUES (-98101833748991, 'ownership:1', '\xa4e8b8caf7fcb106e09019');
INSERT INTO gateway_audit.records VALUES (-44571094001375, 'ownership:1', '\xa4e8b8caf7fcb106e09019');
INSERT INTO gateway_audit.records VALUES (-13333467312232, 'ownership:1', '\xa4e8b8caf7fcb106e09019');
INSERT INTO gateway_audit.records VALUES (-4124603607162, 'ownership:1', '\xa4e8b8caf7fcb106e09019');
INSERT INTO gateway_audit.records VALUES (1798748353774298, 'forwarded:1', '\x28b52ffd45000155015d0700020d271e506bd8010342c13106f36c90fe943236a2aa892b19ae24cb4f7933e308c2008d6d2f6ef01c120562773d4db1d097051bd330ffaf1af56dff3e3c8744c1c0f8ed1e2c57ae74a2802a400904ff1bd040920f25ee3d5d4bfd100c956838e980912c546281c06032f92d44f8d0b7558d8cfd587b248d2945bd30ddabe29f1e17c5f3782e07502dd1b815b31d416aa9b2667c5bf435dd03d942be7f24051a004263f00f39613104c82138a3210e007e2c6304408457812762082ff826ab49851448454c888a4d013bc3f69a81e9ba3a86b0efe2038c25932de4ba5121ea724fc29d07d5f620a36e590137c633b1');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xb48bd6caf7fcb10600');
INSERT INTO gateway_audit.records VALUES (-163232151891870, 'forwarded:1', '\xb48bd6caf7fcb10600');
INSERT INTO gateway_audit.records VALUES (-12112538969569, 'forwarded:1', '\xb48bd6caf7fcb10600');
INSERT INTO gateway_audit.records VALUES (-4124603607162, 'forwarded:1', '\xb48bd6caf7fcb10600');
INSERT INTO gateway_audit.records VALUES (1798748353896722, 'ownership:1', '\x28b52ffd4500012701b5060032cc231c7009da0188650a69d4e8a49368e90100c1b2b48c6c3229707a58ef058643c0ee9eb4820424478e98c43eb29a5998bb578b9e35a7cd0e742f807b9655cb8b6622ba74f0e4438acd9efeeb398263150b843238108c5518070a25d5b947e7a46dbb0c323e69ad3d8b2d45e6519d2aa272f2218a44237129806a89c66adf53aeab7adbf325fb4d6bafb996f45129b402170027c4c14308ae3a88711c040e076200e097052340205ecd5f9e18260771ec0cf63bc311eb203604d9cbd7c9cb0c30e644b690eb4685a8cb3d09771e54db838cba65053d2c9eee');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xa484e5caf7fcb10600');
INSERT INTO gateway_audit.records VALUES (-163232151891870, 'ownership:1', '\xa484e5caf7fcb10600');
INSERT INTO gateway_audit.records VALUES (-90448233130968, 'ownership:1', '\xa484e5caf7fcb10600');
INSERT INTO gateway_audit.records VALUES (-4124603607162, 'ownership:1', '\xa484e5caf7fcb10600');
INSERT INTO gateway_audit.records VALUES (1798748354070665, 'ownership:1', '\x28b52ffd4500013901850600224c231c7009d800c8278248b02ba0248472f6ffbda7247111b975a9a150b184000901445cab8284424e4ed48c951c9fddea97afb8455dd6e737e066ec10e396ec3bf80964797352f197d2ed09106d58308e0102e1d086c3814261679f0acae3b8b0d554ee81c5c88aea339acaf9f24f3795c915838b711b2857562ab351d25fa639ba9479eb7ab0d29957374ab53401150039c4c16708ae5e88712e040e106200e0b70623d020bcba40e04d81cccdb19ed9ef1c47ac83d810642f5f27af31c4755148d4e588843b63aaed4146ddb20239d5a19a');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\x92a2facaf7fcb10600');
INSERT INTO gateway_audit.records VALUES (-163232151891870, 'ownership:1', '\x92a2facaf7fcb10600');
INSERT INTO gateway_audit.records VALUES (-85310611560269, 'ownership:1', '\x92a2facaf7fcb10600');
INSERT INTO gateway_audit.records VALUES (-4124603607162, 'ownership:1', '\x92a2facaf7fcb10600');
INSERT INTO gateway_audit.records VALUES (1798748354120677, 'forwarded:1', '\x28b52ffd4500015701b50700d28d291e6069db0315fc3f06f57c9484f6de2101e0a8259736252527a95605835c0e000b0733b79e01421a346892f6a241aadb09db8f83903befd9e6d49ed25028bf18c617280ee450108b7aa6bce117f59a1cf004ea6000dbcd1a0b4c11aa8512e3b6b68d86c51f1490a52c96c41f128884a3abb12543c9faf12775a8133e677aee57a5960bf3b82f6247c3897822a802b9a779e8acb53695f296e7505972999e2f8fe631e56dadf21a0057c4c1a308ae9a8803805fd118218bf05554012a11becd13d9f714e3ec147ba40973910a831015bb02b683ed3503d375750c61dfc507184b265bc875a342d4e59e843b0faaed4146ddb202cd4b8f6a');
INSERT INTO gateway_audit.records VALUES (-223494602684642, 'forwarded:1', '\xcaaf80cbf7fcb10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xcaaf80cbf7fcb10600');
INSERT INTO gateway_audit.records VALUES (-163232151891870, 'forwarded:1', '\xcaaf80cbf7fcb10600');
INSERT INTO gateway_audit.records VALUES (-4124603607162, 'forwarded:1', '\xcaaf80cbf7fcb10600');
INSERT INTO gateway_audit.records VALUES (1798748354275937, 'unchanged:1', '\x28b52ffd450001ec025509001292341e6087db13c518dcb1c6a3eb1b2da9b10480a3de14929494d6c69b4094e0446a1ff16e041193bba346811a211a87416d418aa700819223d13c4a738e8083c00a0765912820726ebec24f757f57ad5ae5f2e52ecb2556bed5afc7984ffe7d808383995f0fb1480411445c5b11e965c5d31c08048581c76909468309316d5e8df5aaa682cb01d384ca4aceb80cb38f84463318242bd1789c66701a46eb7a6492a565d57173e5d22f7c8a695f5bc5995ce8dadfcb8970262a135481dcd3bc844c796a9baa8b9d26fe5b4cbea6ac3ed5c6702d1e1d0001b3c0783f20bac15ff04949cef19d5c9cb720ec1b508720bef5ed3cfa1e5c7cb9f25e0b6488ab9b769a512630df18cbf78826d651cc10e092543f5e83accbec0a216cae1b15a22ef7225c6f506d0f32ea96154c252b37');
INSERT INTO gateway_audit.records VALUES (-266764266172721, 'unchanged:1', '\xc2a993cbf7fcb106def00b');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xc2a993cbf7fcb106def00b');
INSERT INTO gateway_audit.records VALUES (-163232151891870, 'unchanged:1', '\xc2a993cbf7fcb106def00b');
INSERT INTO gateway_audit.records VALUES (-38433949363914, 'unchanged:1', '\xc2a993cbf7fcb106def00b');
INSERT INTO gateway_audit.records VALUES (-4124603607162, 'unchanged:1', '\xc2a993cbf7fcb106def00b');
INSERT INTO gateway_audit.records VALUES (1798748356646916, 'forwarded:1', '\x28b52ffd4500014202c508004211301e70376c003c22f406f86dd12e68d3af550270e0575644b6b844befb1f7b868486f61644dc36e5c69c0d24034482486c615028864e776f235564ef8d7d2d955efefc0c4ba46fd47b6e76bff87432dadda7e36b1f22a687a0b6e373ba219fd0487ec17c1e05c54140553bef7090780ae6f34741b1306ca3eaf18205cbc903ac94142018c94a308244c2d8441adb172b834ed949c7adf4d0ca3d66d26947f0065d91e616fd817e6006dc5cfe78bb5932a6294d79ac58dd2eea31f2ba547a3a212b1d0087b35cd77c2145679062984419823c2e4a936b043e45474645828ce51682e38199139a47737bd5c308c03deb0461f59663ba4582eef2a260b22a4d48114dc49c4cc690eb4685a8cb3d09771e54db838cba650542398af0');
INSERT INTO gateway_audit.records VALUES (-178073673463741, 'forwarded:1', '\x88e0b4cdf7fcb106f213');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x88e0b4cdf7fcb106f213');
INSERT INTO gateway_audit.records VALUES (-163232151891870, 'forwarded:1', '\x88e0b4cdf7fcb106f213');
INSERT INTO gateway_audit.records VALUES (-58840433578593, 'forwarded:1', '\x88e0b4cdf7fcb106f213');
INSERT INTO gateway_audit.records VALUES (-53571196793366, 'forwarded:1', '\x88e0b4cdf7fcb106f213');
INSERT INTO gateway_audit.records VALUES (1798748362506340, 'forwarded:1', '\x28b52ffd45000161023d0900a2d1331f60672a00106526566aadc5195297ed81e89f3f49527c7e3eeec9b67f6c79018403a44c27576872a0d306a53e0b20120780fa0af187571f947a3227d5ce8dcc450ed93676be6f506e4c6bb68c9270c0ee4a454c7ad05917b018e9378c295768721c5e4dd462b474c3778526c7ac0b7854aa3020c52806822711b318e53feb4d0af8b842ab2131fedd316cd8ac3ef515a2620e2812064a36b91831d911ae42882d42fdfd6a6d11e6cff8924a9d7a1ddd74bb761c77c041db67d5b93b9dc7071bef5aad2d43eabb8e52fb071f544c051d004884009d2fb3c0bca1c2c54c7d41c5889982dc59d942bd2bba3ef208284839a179e0767513a0109ab60e6025606cb9abbba720985cd184d999c432130621130b30490672dda81075b927e1ce836a7b9051b7ac8aae19ca');
INSERT INTO gateway_audit.records VALUES (-245378156576073, 'forwarded:1', '\xc88180d3f7fcb106fede08');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xc88180d3f7fcb106fede08');
INSERT INTO gateway_audit.records VALUES (-126846859139781, 'forwarded:1', '\xc88180d3f7fcb106fede08');
INSERT INTO gateway_audit.records VALUES (-4908795638647, 'forwarded:1', '\xc88180d3f7fcb106fede08');
INSERT INTO gateway_audit.records VALUES (1798748388442515, 'forwarded:1', '\x28b52ffd4500016101dd0900b2d33d23208b6810b8857a0dc4673b7d43da914c2a8c88e08676364879dad7e86f44800102160d000f32ca76cfe9cad2e3067f8ed895c88e6abe7925f0cdcf11db643c2da095ac47fa95b8d84a73ede8c28cc6dda5638c872f50597abeb7180584844101d30c1c24121a06c442824110a87fac043eb255e1d49f24879aae82dc08ab7bb3c215a2d42bb2a20d87fa476d50ea1579d1255d5c7f5ac9fafc5183711d69d13c966e03ff046573a7ad34a5298beb80a7de4882dc677a87e942a0736483fa89f64de6bf5416a575361f07d9bfba40edb47eb37dba838a379d4d9b63fa31d72c4229bfbe0759af8e451b2d83b0398b2d3ecc595f64759e150006c311a8fb4d6604a18584b61931bf678346d8f6e5ce996f872c77a8c9adfce10401e0115d9526a48826624e2663c875a342d4e59e843b0faaed4146ddb2027b1fdcbc');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xa686deebf7fcb10600');
INSERT INTO gateway_audit.records VALUES (-163232151891870, 'forwarded:1', '\xa686deebf7fcb10600');
INSERT INTO gateway_audit.records VALUES (-53571196793366, 'forwarded:1', '\xa686deebf7fcb10600');
INSERT INTO gateway_audit.records VALUES (1798748395810303, 'forwarded:1', '\x28b52ffd4500018002a50700c20e2a1c7049e81ca1d067b06ae8eadea7d500002049cae4a68cadfdfe073f4def5c7cfbbdf81ae3790e6ef6d9e5a9331b3df3fea83fa6c59edae567d811db1b16086346238818a4820302e0cfe51b910321b0bbae8748d8f4f26d1413910361801d7751162c588ee6410f87c196913018819150403ece05af648cefb0ffb9f75ea3a6e3d49aa9eaf6d75ffc2ecce813a106a439cdeba21d6e9d56356fa7d4f89d547bbcaab8c3fe95570a1a000029066781e61ca08c03283910c9c38bf0c58ce8dcb36b10f672b99adc7e952b870c394a1a6148c4d5255e145e56a50929a2899893c91872dda81075b927e1ce836a7b9051b7ac7be189dc');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xfeb7e1f2f7fcb1069a8d06');
INSERT INTO gateway_audit.records VALUES (-168951175017140, 'forwarded:1', '\xfeb7e1f2f7fcb1069a8d06');
INSERT INTO gateway_audit.records VALUES (-149724983414425, 'forwarded:1', '\xfeb7e1f2f7fcb1069a8d06');
INSERT INTO gateway_audit.records VALUES (-125187964627224, 'forwarded:1', '\xfeb7e1f2f7fcb1069a8d06');
INSERT INTO gateway_audit.records VALUES (1798748354498458, 'ownership:1', '\x28b52ffd65018b032d09005251311e606b6cc3b298b97e69fb2822225a111d05ea49525272c5871bc71a9038077cba9cf4cd8229411c02c7620a02d40ee46028100ed8e29012849fd4f6f775a45273430929de639f43c73d5cabdd2f5388d703348edd7d73050959b0607193d885b7d1b4f7715dd65fffe37d3c204dd3e6ce342dd726d658a611a9f6456d4d1f0f0c2cd180301689c1025bb0c4225160a31e5bae4e7a6e99a3eb4f7b67193ea6c85b2a64e46fdfd5b2899c44d00ca49ec9eb67b4abc8ab104f3fa133eaf74e261e2f7c4c8402200001b3c0784245a001bcdb45e6232ef23615400d91bc050ad24320be1ea2f33ac4c16908ae6088712f048e10620030a80623d820bc0a70c14066f4582ff0778623d6496c08b697af96d770e2ba6821ea724fc29d07d5f620a36e590193430db8');
INSERT INTO gateway_audit.records VALUES (-276794887613339, 'ownership:1', '\xb4beaecbf7fcb106f2980d');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xb4beaecbf7fcb106f2980d');
INSERT INTO gateway_audit.records VALUES (-164551761701526, 'ownership:1', '\xb4beaecbf7fcb106f2980d');
INSERT INTO gateway_audit.records VALUES (-163232151891870, 'ownership:1', '\xb4beaecbf7fcb106f2980d');
INSERT INTO gateway_audit.records VALUES (-91872072992586, 'ownership:1', '\xb4beaecbf7fcb106f2980d');
INSERT INTO gateway_audit.records VALUES (1798748361766589, 'forwarded:1', '\x28b52ffd65010404b509000252331d80296d88464ccc81de1042d5a8895433586b0b496e4a4a210a2a6a6430000bffc87cfaaec175543ddacca87a9257528fe7fe7f689bcfb3fb38a9a41a35e2a2b4029618096b0aaa187cd93c13a466d08ae1789beca2240883350565b42471408aa11c0ed251c0308b92b4c3c1124bfbd11f56075860935a9404613033d24320aca75155d48390b94883068d6bb624b0126c206190d0c71f8e8b0e5dea7a17ddaef2b1ff1f82c86ca5f38cbb791c4d6af159a006e49ee67533539529a9453f64b9ba66e46be458e72b914ae703230006a702242faf22b514a49cd03cb76b36d5c4ef9424a63f6adeb072a0d4f5608e2490493378232ff8216780427a5c7521df5562a6dc136210c0717105f355dc8e883b426f65001ed14b9a303b93d866c2a06432825c372a445dee49b8f3a0da1e64d42d2be87b0459');
INSERT INTO gateway_audit.records VALUES (-245378156576073, 'forwarded:1', '\xfadaa5d2f7fcb106c6d951');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xfadaa5d2f7fcb106c6d951');
INSERT INTO gateway_audit.records VALUES (-161201691361724, 'forwarded:1', '\xfadaa5d2f7fcb106c6d951');
INSERT INTO gateway_audit.records VALUES (-4908795638647, 'forwarded:1', '\xfadaa5d2f7fcb106c6d951');
INSERT INTO gateway_audit.records VALUES (1798748357242445, 'forwarded:1', '\x28b52ffd6501bd05150c0092573f1e600bda000845fb656491b2b6eddde38f7e073a93487a4a24fa69a5e7f20b000f05e2b92556812248e46949e592ba4f5641928089aba62fcbc9332b954255c75acf8654ba5d1e88ad7daa4447e1800e44b214100b88641918205568e13ed64aa024cfcbb769cc9573e4ac84e851d46aa70eb65fddae8a6ded81d4ba5cecd288c84557cdb1f1dbdcc9a4e51f4e9c6cefdaf6c8edcf3685789f26013cdc98726a140b0788ff9c76c0704e4bb3e6a1512c240896ef37b05cb9721203d60052404840402b41b09056431f665eee5fad211f1b92e99678d074651fb917716f8e4d3168341a9702a89668e656ab5f6ef6a18620d7768d6e888f767566914302302080420806961dbc1ba09c040820caa172d2ddbde3890fa9e15430e841a6afe4e7fb297da20febd8f06eb067265d8e0362d4b1290c72a03652031142529e32efb9f8b3d8dc31d461f151cdfd5f3458124eac108071ae10f553ec396472898cd84bdcd7e6458eac1ea314c68e49582338dd91d73e4354b827e17950ad838c3a680564679a13');
INSERT INTO gateway_audit.records VALUES (-262609981088935, 'forwarded:1', '\x9ab9fdcdf7fcb106dad639');
INSERT INTO gateway_audit.records VALUES (-257647824029382, 'forwarded:1', '\x9ab9fdcdf7fcb106dad639');
INSERT INTO gateway_audit.records VALUES (-229817948016751, 'forwarded:1', '\x9ab9fdcdf7fcb106dad639');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x9ab9fdcdf7fcb106dad639');
INSERT INTO gateway_audit.records VALUES (-157822761338247, 'forwarded:1', '\x9ab9fdcdf7fcb106dad639');
INSERT INTO gateway_audit.records VALUES (-113901911885758, 'forwarded:1', '\x9ab9fdcdf7fcb106dad639');
INSERT INTO gateway_audit.records VALUES (-58840433578593, 'forwarded:1', '\x9ab9fdcdf7fcb106dad639');
INSERT INTO gateway_audit.records VALUES (1798748357486642, 'forwarded:1', '\x28b52ffd450001420215080062ce291f60699b00108d1a246ddbb821a1266fa728584d7e6e493b7d5a0e008215dc098585216125c7d2128722dd0693d60cd692da0256629313d274fdedcd84e426c8a582ec9e4aef206a6f9971ada20a8bb437be6150200e557d1ee2e0249b3c4288081d550d1b3468367d201058cad206960204b5ffd1952a82cec79f924c2fbdbed352a9af50ead96b1eb336940d4c009f4b5f5a4cfd88466bdba993d8a565bde4eb5b0c73353c011e00308580f966a0ce35d573e1e1a3e838a018448cbcf1a52002e848055087203ea5dbffc20c6edc135f10e070b91adc7e852b870c39421ac18e92818e30aa332145331153321941ae1b15a22ef724dc79506d0f32ea96155b30fb64');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xe4a09bcef7fcb106ecdb09');
INSERT INTO gateway_audit.records VALUES (-168673761785787, 'forwarded:1', '\xe4a09bcef7fcb106ecdb09');
INSERT INTO gateway_audit.records VALUES (-58840433578593, 'forwarded:1', '\xe4a09bcef7fcb106ecdb09');
INSERT INTO gateway_audit.records VALUES (-36139486531530, 'forwarded:1', '\xe4a09bcef7fcb106ecdb09');
INSERT INTO gateway_audit.records VALUES (1798748357688777, 'forwarded:1', '\x28b52ffd45000181023d0b0002d7411f604bdbc0ba186be3f7c8e7515b686b873e045fca24a2a4644e0d2d8000e472000f6725b69f9fafb5df255ffe36218ca9946827c8bef3a53901e77f494e3b0a47589c00ed3e1ab5c32414a8ee919a50a2769806a138771b1260967f8bb27c6251185231564e3df4af90296e645e8b2bd55179b25e91c5944abc367932e5d49384d17923c8145a5cbe18b2e7ce5513e0e1ec2e2b262ca0238f3c98f6a673bc4f280bbf188c33180d9f3018c44163b4f7cde29d73a351064e3b0a85f177402cca41a3e00a05942bf006be789ff04768c6cc8a7bd729449c8c89228b8a18c2f4da8bb859addd4e5d0743ad514b25400915e1728e2864f39f278d9c10c6f57ad1b94cf8be96a5f7011f0058238fcf2737d093a0eaa4fd508a1c32c99d1423320ae23615bc60905c36ab401969004dda7107682170cf72cd85d03ccced7ce51efc71b931c635cb3081273051dc156144336150321941ae1b15a22ef724dc79506d0f32ea9615407eb105');
INSERT INTO gateway_audit.records VALUES (-273949201575587, 'forwarded:1', '\x92f7b3cef7fcb106b89e08');
INSERT INTO gateway_audit.records VALUES (-253286061785403, 'forwarded:1', '\x92f7b3cef7fcb106b89e08');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x92f7b3cef7fcb106b89e08');
INSERT INTO gateway_audit.records VALUES (-125187964627224, 'forwarded:1', '\x92f7b3cef7fcb106b89e08');
INSERT INTO gateway_audit.records VALUES (-58840433578593, 'forwarded:1', '\x92f7b3cef7fcb106b89e08');
INSERT INTO gateway_audit.records VALUES (-23850930767672, 'forwarded:1', '\x92f7b3cef7fcb106b89e08');
INSERT INTO gateway_audit.records VALUES (1798748358323563, 'forwarded:1', '\x28b52ffd65011d06dd0d00229b491e6067eba074025bbd69d40a54237b5f20001c9908a93333338b390d02c189000926a12c0a92e4600ca32c9285e05018108683093085d56379ca91385efd24bbf7146bd9eeef6eb5bfaef17248b9ef5f44db1e91bac6c48da1f255ed6da2d4b3ab8a4fa6eea7ab94acc7d1faa4bc5a6ae9a8bc0c33b71149c530b9f6522bfbe6d3eaf90779a12deb259657b024088fdf5246524b95c8987a6cb68d2b7ba1222f35c4394f29ad27f4bdde224a95f276d8fc2dfcc78decdde1cafff5f400124cb228c63006eba09880c47a3c19268138badb171107bcea785a4d354c4261409edd869e3c79d4aac023580a16148b9528b75063eebf96c3f6bdb0656b44fd8ce921ee99fd9572b49c7e941aaf46ee8032ae626a8990df65ebee505b3fea6a8d487f2223cf396d0b330046e5832980f96601471096196896cca2a5387036770c6b1e240270a3b7990830401d02f181587cbc4e03cd9d030a11300fc462e3755656e9a08e17024c72841a0d041357bf7404700582a0951502ee81f910c467f1f681312340f72c1b84d55cae2c17dde5ca2143ce924620127179292f6488ac5213524c13313d9311a0dd088a9615a22ef724dc79506d0f32ea96157db07956');
INSERT INTO gateway_audit.records VALUES (-272448195383969, 'forwarded:1', '\xd6b581cff7fcb106fc8f37');
INSERT INTO gateway_audit.records VALUES (-230892375832862, 'forwarded:1', '\xd6b581cff7fcb106fc8f37');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xd6b581cff7fcb106fc8f37');
INSERT INTO gateway_audit.records VALUES (-98101833748991, 'forwarded:1', '\xd6b581cff7fcb106fc8f37');
INSERT INTO gateway_audit.records VALUES (-88280699580527, 'forwarded:1', '\xd6b581cff7fcb106fc8f37');
INSERT INTO gateway_audit.records VALUES (-38408534586677, 'forwarded:1', '\xd6b581cff7fcb106fc8f37');
INSERT INTO gateway_audit.records VALUES (-33877902330587, 'forwarded:1', '\xd6b581cff7fcb106fc8f37');
INSERT INTO gateway_audit.records VALUES (1798748359481727, 'forwarded:1', '\x28b52ffd450001d400550600420b231d6009eb005b845999cd2e16c92f152800b8da9b1259125be3a860198e07868562204759a580111c05e018efd4550c0a6277d3c102c19332abaa8a9203e30b8184d8644eb9bbd4a449e34713c438141ef901c44878f44cd16b979ed89a2bdc7616592e437ddfee1d0e9c2ad7bb9149ba94ae3c018af028b6bf4f56ecfeb7f1b153789c2fb66e0f9d1d237f2914007bc560d93dc10701589763d3457cbab2c910cc94f6a08aac72a2b87c84296bc26ccd6d9f09a392c90872dda81075b927e1ce836a7b9051b7acab2efc92');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xfee58ed0f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-88280699580527, 'forwarded:1', '\xfee58ed0f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-79328395374806, 'forwarded:1', '\xfee58ed0f7fcb10600');
INSERT INTO gateway_audit.records VALUES (1798748359858425, 'forwarded:1', '\x28b52ffd65015904f50900f292341d7037753c3046cb4cf1516c72cb3d4000c05126bb42921264a1ffdb4d1c8405976f2fdf86d3cf22ef767d8ab1f6ab51229b56a8cc1897f5c2c3eee569e40c8e2419cd25ea604810574890043300768b3b7254dc370dc2a0080a02bc8d7f2b42edbc64d6943e7cab17aa7ac6c5efa061ed5fb9098befd29c0ce45060665f3c1cbc6e794ed5644d0692188e2773d292254baf1e4e8120d4e1068e8462f919d5c897b9c4fff678d861348825feb6be5ec7bd6df2fd94d7f49a7205d4e02aa237cf7adaed762253ea91bf195bd347b42b7bff042500de2c4e0298d759f4c82a37509c460033678003a84310dfe16b1e0627049802428ce525950da08e007fc5aba7bb62b0eb9ec08300a8cb15e9ea0037a8b972c890cba4118b44dc5fe246e2e5b226ccd6dcf699302a998c20d78d0a51977b12ee3ca8b6071975cb0a9a570d86');
INSERT INTO gateway_audit.records VALUES (-264500518618758, 'forwarded:1', '\xf2e3bcd0f7fcb10692f01a');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xf2e3bcd0f7fcb10692f01a');
INSERT INTO gateway_audit.records VALUES (-169926880820928, 'forwarded:1', '\xf2e3bcd0f7fcb10692f01a');
INSERT INTO gateway_audit.records VALUES (-138275822693454, 'forwarded:1', '\xf2e3bcd0f7fcb10692f01a');
INSERT INTO gateway_audit.records VALUES (-19063695806278, 'forwarded:1', '\xf2e3bcd0f7fcb10692f01a');
INSERT INTO gateway_audit.records VALUES (1798748361054387, 'forwarded:1', '\x28b52ffd650161049d0b0032d53c1f70a77520064690518d10870cfed0227fae3ece4892929b24d825f21f5710018abd1d29f745aec930302aef179714b7abe5444995a156aec83bd3666c02aef07ef90482a0109b8053c59c371569fb98255ddc7bd87aec244cf7b0277c127ef9b90e90f0064b34ccfbd80c4a847f448870a6d0354c3c3c3ce04704c4146c1bb55a86818683a0454434853643ac0d030dc74704e4887051125318a5a0bdc39bc2ecaeeb311c6454d873d7482851a2d654583e010f6df9810591d04d54ebe5ea3e0f638f1d76bc472d978769a7a4f5799dd5aeb428d560c9480d48ea683acb53d29c7b0ce9956755b793d6ed51d7c8e1fd24b9572b0000c440d640d67d2cd01055721e5e2ac595b9c25aa1010aa9f7de456abf700c9509500261165cd101cea059914326b9b262c455416eb16cc17a61ad4a8ed3933c020a524e68dec25edd5c2884d2ad035809705bee16efc41ec62d6e422e4f67d5c40b4a69864c2cc02419c875a342d4e59e843b0faaed4146ddb202e4556de4');
INSERT INTO gateway_audit.records VALUES (-264500518618758, 'forwarded:1', '\xe6e2ced1f7fcb10680f04d');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xe6e2ced1f7fcb10680f04d');
INSERT INTO gateway_audit.records VALUES (-138275822693454, 'forwarded:1', '\xe6e2ced1f7fcb10680f04d');
INSERT INTO gateway_audit.records VALUES (-80005905626466, 'forwarded:1', '\xe6e2ced1f7fcb10680f04d');
INSERT INTO gateway_audit.records VALUES (1798748395887410, 'forwarded:1', '\x28b52ffd4500016902ed0900a2d2341e6067eb606a0af71f150dcc34bb297043d08111b3939b926136744930f0098485493c457132101f6641208994530fb3280e9d92f9f880a5fcf9a5c721969e9824ae9093655cc90bd53d62ae35a59ecabeed7ccf2adba6106e6a85ce97b17d2db2b496bb2d6161fe9f33872158038a299883d590f70ab2280eed1f33a66098392d220ad448230d5f5663f59cf6af586fd9c086e57d7b89f7022f6190eda95937fd6ff44e0a53428c2877612f877e13e47aba973519dd87d22317400fae223aaccc252fee55e89429449a8c69df51b529ef55012400bc5b9c6244042f0034bc0070185410efad6c3209079561b48b60670587322403d72afb471a1696768400a40fcc9cd0bcd06e7f4b643e710f3eb89c026e67c1954d866081d4db181d9998d8b84518164d18914cc695eb4690a8cb110977c654db838cba65055bd62ad4');
INSERT INTO gateway_audit.records VALUES (-175084737344548, 'forwarded:1', '\xe4eceaf2f7fcb106aeb907');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xe4eceaf2f7fcb106aeb907');
INSERT INTO gateway_audit.records VALUES (-125187964627224, 'forwarded:1', '\xe4eceaf2f7fcb106aeb907');
INSERT INTO gateway_audit.records VALUES (-88280699580527, 'forwarded:1', '\xe4eceaf2f7fcb106aeb907');
INSERT INTO gateway_audit.records VALUES (-27577217790595, 'forwarded:1', '\xe4eceaf2f7fcb106aeb907');
INSERT INTO gateway_audit.records VALUES (1798748398122260, 'ownership:1', '\x28b52ffd4500011301150600928b211a8007eccc169fd69b714524094c13032f19aea4f74eec04bcf00500090199c9a40a0e6ed8b0b1446d07661ab1be63e346cee5de727cb75938030605ac03513cbbb71efb5df385184507e21488a02010f6b8be616ef753dfe9f5f6599a8d55503a8dc8ada8aabc36580d7d0623028745aeca1b4ae64d3286af48495c9f9795d4b1fcd1d42c07130013c4c11b08ae128871080487fe1a000caa6104f4cbab808bf29df16e5e10bd7425bc1cc8ae91c575d142d4e59e843b0faaed4146ddb202cae6d08d');
INSERT INTO gateway_audit.records VALUES (-222421815904051, 'ownership:1', '\xa8d4fbf4f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xa8d4fbf4f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-98101833748991, 'ownership:1', '\xa8d4fbf4f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-33332992157767, 'ownership:1', '\xa8d4fbf4f7fcb10600');
INSERT INTO gateway_audit.records VALUES (1798748398232423, 'renewal:1', '\x28b52ffd4500011101550600e28b221c80076d00cc969ea8233ad79b7b984606fff4d9999489c6d004bcf0050009019979ac828323468c2cfe274595f70c8def6ee7f2dcf31a71b7bbcd420f18144a1d8c03dd18d636b47b108147d3c1e823111c06c2b651747e36a60b719a4286b234b914918ae652ae472dfa3d7235f0190c05ae145e1145223835af69b195104fe162d6fb70b531cc27a5150011c4c11708ae0e88f11a103820a01a4620bfbc0a3c81e38eef3c759b81e7a52be0e500764db22e132b8400b96e5488badc9370e741b53dc8a85b56de88332e');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'renewal:1', '\xce8d89f5f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-134495267331437, 'renewal:1', '\xce8d89f5f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-98101833748991, 'renewal:1', '\xce8d89f5f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-33332992157767, 'renewal:1', '\xce8d89f5f7fcb10600');
INSERT INTO gateway_audit.records VALUES (1798748398390398, 'ownership:1', '\x28b52ffd45000102014d0600e2cb221d80876900cc160dea88ee48dbfd646864f04f9f9b9222b1051c44271c01850400553d56c1c1152b56186fb8e44df3195adfddde79e537abc0ddee5889346040641d9004fd9cde6488b940068b350e484a0c820441e07416157f9f930ab59e4286b4563bcb1847eacc9fa9a53196e56be83318065c165e9936473c7e6cb25306fe943eb56e746b575342e4140002e4e0fccb15fe8ef77ee180805918c1f87a957a79c2931c74b719885eba125e0e64974960c2896c20d78d0a51977b12ee3ca8b6071975cb0a208f331e');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xfcb19cf5f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-158921311643205, 'ownership:1', '\xfcb19cf5f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-98101833748991, 'ownership:1', '\xfcb19cf5f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-33332992157767, 'ownership:1', '\xfcb19cf5f7fcb10600');
INSERT INTO gateway_audit.records VALUES (1798748398472664, 'unchanged:1', '\x28b52ffd450001c200150600420b231d7037ed3c2275e34f1654077f5ba27504340093144977aa15cdffade105850400554569060858ae5c39c98ce5f21c285681400231a0481e592c463c6a2844c23086acc4514abdeafc9cc3398f7d64a9e40992b5382aad1f08754acabc35999fabadb631fe836a631022a3d65c2d680d8d86cb003496687cb6f9f48ff25696fe93194635f37f967bd07fe4011100c27b70dee50a772d9021ae5bdae93c3101e20b78215528f100764db22e132b8400b96e5488badc9370e741b53dc8a85b5646ade351');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xb0b7a6f5f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-98101833748991, 'unchanged:1', '\xb0b7a6f5f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-73106504279995, 'unchanged:1', '\xb0b7a6f5f7fcb10600');
INSERT INTO gateway_audit.records VALUES (-33332992157767, 'unchanged:1', '\xb0b7a6f5f7fcb10600');
INSERT INTO gateway_audit.segments VALUES ('forwarded:1', 1798748349028685, 1798748395887410, 23178);
INSERT INTO gateway_audit.segments VALUES ('renewal:1', 1798748398232423, 1798748398232423, 779);
INSERT INTO gateway_audit.segments VALUES ('ownership:1', 1798748352462227, 1798748398390398, 9782);
INSERT INTO gateway_audit.segments VALUES ('unchanged:1', 1798748352792904, 1798748398472664, 3347);
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 20:00:00+00', '0c1f7a3e-52d9-4b86-a7e4-93b6d1f08c25', 2, 0, 0, 7, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 20:00:00+00', '981492e3-1712-4b2f-8081-5c4498588879', 2, 1, 1, 6, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 20:00:00+00', '981492e3-1712-4b2f-8081-5c4498588879', 3, 0, 1, 0, 0, 0, 'address', '127.0.0.1');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 20:00:00+00', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 1, 0, 0, 0, 0, 0, 'key', 'oauth-client');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 20:00:00+00', 'e27f1729-0c63-45c5-9d99-0ec2867a3f42', 4, 0, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 20:00:00+00', '5ace400f-9974-4233-8336-bc2d8307d9d6', 3, 0, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 20:00:00+00', 'ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 4, 1, 1, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 20:00:00+00', '6b2e6fa5-a206-4688-9857-5ee1d5c58750', 3, 0, 1, 1, 1, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 20:00:00+00', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 0, 0, 0, 7, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', '981492e3-1712-4b2f-8081-5c4498588879', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', 'e27f1729-0c63-45c5-9d99-0ec2867a3f42', 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', '0c1f7a3e-52d9-4b86-a7e4-93b6d1f08c25', 2, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', '5ace400f-9974-4233-8336-bc2d8307d9d6', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', 'ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', '6b2e6fa5-a206-4688-9857-5ee1d5c58750', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 1, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 20:00:00+00', '981492e3-1712-4b2f-8081-5c4498588879', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 20:00:00+00', 'e27f1729-0c63-45c5-9d99-0ec2867a3f42', 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 20:00:00+00', '0c1f7a3e-52d9-4b86-a7e4-93b6d1f08c25', 2, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 20:00:00+00', '5ace400f-9974-4233-8336-bc2d8307d9d6', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 20:00:00+00', 'ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 20:00:00+00', '6b2e6fa5-a206-4688-9857-5ee1d5c58750', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 20:00:00+00', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 1, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '981492e3-1712-4b2f-8081-5c4498588879', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', 'e27f1729-0c63-45c5-9d99-0ec2867a3f42', 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '0c1f7a3e-52d9-4b86-a7e4-93b6d1f08c25', 2, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '5ace400f-9974-4233-8336-bc2d8307d9d6', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', 'ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '6b2e6fa5-a206-4688-9857-5ee1d5c58750', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 1, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_periods VALUES ('month', '2026-12-01 00:00:00+00', 22, 2, 4, 21, 1, 1680, 15);
INSERT INTO gateway_audit.usage_periods VALUES ('day', '2026-12-31 00:00:00+00', 22, 2, 4, 21, 1, 1680, 15);
INSERT INTO gateway_audit.usage_periods VALUES ('hour', '2026-12-31 20:00:00+00', 22, 2, 4, 21, 1, 3669, 15);
INSERT INTO gateway_audit.usage_writers VALUES ('FEA6HHXFSZ7X6HIUKCS65ADKDI', 15, '2026-12-31 20:20:01.350517+00');
INSERT INTO gateway_locks.additions VALUES ('days', 1, '2026-12-31 20:19:00.293364+00');
INSERT INTO gateway_locks.additions VALUES ('lines', 1, '2026-12-31 20:19:00.293364+00');
INSERT INTO gateway_locks.additions VALUES ('windows', 1, '2026-12-31 20:19:00.293364+00');
INSERT INTO gateway_locks.days VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2026-12-31 00:00:00+00', 1);
INSERT INTO gateway_locks.days VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2026-12-31 00:00:00+00', 3);
INSERT INTO gateway_locks.leases VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'KKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKK', '5dd8503f-360f-47f1-ae64-560fcbdb1df4', 1798748352434737, '2026-12-31 21:19:12.434+00', '2026-12-31 20:19:12.434+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'migration', '7ccc98f3-3d81-4d5d-891a-6a987ecf606b', 1798748352490718, '2027-03-31 20:19:12.49+00', '2026-12-31 20:19:12.49+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('6b2e6fa5-a206-4688-9857-5ee1d5c58750', 'report:7', '50b9d8ba-e6f2-48b7-8292-6b66ba0fbd6a', 1798748352733953, '2026-12-31 20:29:12.733+00', '2026-12-31 20:19:12.733+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'nightly.done', '8209b262-396a-42c7-b368-de21159dbd88', 1798748352923156, '2027-01-01 08:19:12.923+00', '2026-12-31 20:19:12.923+00', 'cron-3 pid 4711 (started 2026-12-31T20:19:12.840Z)', false);
INSERT INTO gateway_locks.leases VALUES ('8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 'cleanup', '5675b928-55c8-4051-879a-529d6987dc91', 1798748353404077, '2026-12-31 21:19:13.404+00', '2026-12-31 20:19:13.404+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('0c1f7a3e-52d9-4b86-a7e4-93b6d1f08c25', 'sync:sk-lockgw_CZ72FlvBHkemALXrpaJOQpHVYFlnkC7b2Tx8eX', '15fd2544-bc49-481a-ab55-c42ba06e16fe', 1798748353980783, '2026-12-31 20:29:13.98+00', '2026-12-31 20:19:13.98+00', 'worker sk-lockgw_CZ72FlvBHkemALXrpaJOQpHVYFlnkC7b2Tx8eX', false);
INSERT INTO gateway_locks.leases VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'report:7', '6f6b85de-dc1d-4663-a869-c7b809abf366', 1798748352582237, '2026-12-31 20:29:12.582+00', '2026-12-31 20:19:12.582+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.lines VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'report:7', '\x01000001e95ab725427a2cdc2b3fa000000000033663393562343963313839393634333400427a2cdc3305e00043198fcefcb6f9b8e95ab72500006135646532393965613461353535313900427a2cdc3332500043198fcefce23f44e95ab72500003866666335653333646133313535363600427a2cdc3363e00043198fcefd12a45ce95ab7250000', '2026-12-31 20:21:57.414+00');
INSERT INTO gateway_locks.migrations VALUES (1, '2026-12-31 20:19:00.293364+00');
INSERT INTO gateway_locks.projects VALUES ('8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 1798748398081190, 1, '2026-12-31 20:20:17.565753+00', '2026-12-31 20:20:00+00', 0, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('0c1f7a3e-52d9-4b86-a7e4-93b6d1f08c25', 1798748354379676, 1, '2026-12-31 20:20:17.574678+00', '2026-12-31 20:20:00+00', 0, 0, '2026-12-31 20:19:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 1798748352923156, 4, '2026-12-31 20:20:18.066423+00', '2026-12-31 20:20:00+00', 0, 0, '2026-12-31 20:19:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('6b2e6fa5-a206-4688-9857-5ee1d5c58750', 1798748352733953, 1, '2026-12-31 20:19:11.775321+00', '2026-12-31 20:19:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 0, 0, '2026-12-31 20:19:54.828512+00', '1970-01-01 00:00:00+00', 0, 0, '2026-12-31 20:19:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff025d', 1798748411431931, 0, '2026-12-31 20:20:10.443129+00', '2026-12-31 20:20:00+00', 4, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.windows VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 3600, 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2026-12-31 21:00:00+00', 1);
INSERT INTO gateway_locks.windows VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 3600, 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2026-12-31 21:00:00+00', 3);
INSERT INTO gateway_locks.windows VALUES ('ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 43200, '30bb5746-c783-a528-e3cc-7d45af494d06', '2027-01-01 00:00:00+00', 2);
INSERT INTO gateway_locks.windows VALUES ('ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 3600, '00000000-0000-0000-0000-000000000000', '2026-12-31 21:00:00+00', 4);
INSERT INTO gateway_registry.changes VALUES (1, 'b8833185-cf36-4245-be42-0af8ee5b96ae', '2026-12-31 20:19:08.312+00', 'f97abd48-4521-47aa-8ff0-4f38cbd61f1f', 'signup-1', '801a026a-ec51-41d8-bfd3-ec352bf6723f', '', '{"billing_day":17,"burst":20,"concurrent_requests":5,"credits_per_minute":1000,"locks_per_minute":2400,"name":"acme","plan":"pro","requests_per_day":1000000000000,"requests_per_hour":9000,"requests_per_minute":600,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (2, 'ac37da7a-40b9-4b79-b525-84433c3fc8b0', '2026-12-31 20:19:09.333+00', 'c58ad9b9-c8cd-495c-81d7-b36a80fd9317', 'signup-1', '801a026a-ec51-41d8-bfd3-ec352bf6723f', 'key_bd6e9937f3572706', '{"sha256":"bd6e9937f3572706f1e2f16437863271dab4146c1720fefe3bb8aec150534fb0","label":"server","last_four":"****","role":"service_role","permissions":["orders","locks.manage"]}');
INSERT INTO gateway_registry.changes VALUES (3, 'e8ebe3e4-32c4-43cf-9126-be29cc55bf35', '2026-12-31 20:19:09.651+00', '396d7b0d-fbab-4ff9-aff1-4ef2867cd45f', 'signup-1', '801a026a-ec51-41d8-bfd3-ec352bf6723f', 'key_1b58149174b47a72', '{"sha256":"1b58149174b47a72e6c397e948c1a3885b0edcef62d53cc4d684d881fcf5a21b","last_four":"WUBz","role":"anon","expires_at":"2112-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (4, '789e5ec6-8f08-46e2-9043-1ae6ee7a6bbc', '2026-12-31 20:19:09.814+00', '907feab7-b688-4c3a-b498-d7260ce388d8', 'signup-1', '801a026a-ec51-41d8-bfd3-ec352bf6723f', 'key_083ff30476ca062d', '{"sha256":"083ff30476ca062db004f5ef876d368ac0910dae43c1c5becd3295bc2ca3e85f","label":"leaked","last_four":"x8eX","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (5, '10f4191f-c171-4c64-9bab-2cd0f4eb411a', '2026-12-31 20:19:09.955+00', '7f89f2fa-46c7-44ea-8a08-8b092a3fdaa2', 'signup-1', '801a026a-ec51-41d8-bfd3-ec352bf6723f', 'key_083ff30476ca062d', '{"sha256":"083ff30476ca062db004f5ef876d368ac0910dae43c1c5becd3295bc2ca3e85f","label":"leaked","last_four":"x8eX","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (6, '93e89eec-fab8-421d-84fa-9bc126088f26', '2026-12-31 20:19:10.091+00', '10fa736d-4f76-437a-86f2-d70f721b1192', 'signup-1', '801a026a-ec51-41d8-bfd3-ec352bf6723f', 'key_aa719a8f3c1ad681', '{"sha256":"aa719a8f3c1ad681b0c4faf9d62c3e2b417c2c0ebbaf5483819689c1b2097d1e","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (7, '395e5f10-f0f5-4f3a-81c4-a9271deb4283', '2026-12-31 20:19:10.251+00', '0bfe88a5-526c-4824-b61d-194ca6d777a1', 'signup-1', '801a026a-ec51-41d8-bfd3-ec352bf6723f', 'key_aa719a8f3c1ad681', '{"sha256":"aa719a8f3c1ad681b0c4faf9d62c3e2b417c2c0ebbaf5483819689c1b2097d1e","last_four":"****","role":"service_role","expires_at":"2020-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (8, '05b24860-ad98-4304-aae9-a753ef77662e', '2026-12-31 20:19:10.508+00', 'c8baa54a-a0c9-4bff-928a-903ab0d43411', 'signup-1', '801a026a-ec51-41d8-bfd3-ec352bf6723f', 'deploy-1', '{"revoked":true,"signed":true}');
INSERT INTO gateway_registry.changes VALUES (9, 'ded6af04-83b4-4b71-bb39-eb3507fdfad5', '2026-12-31 20:19:10.644+00', '16241cf3-db85-4eaa-b8ab-b9555b9d76e2', 'signup-1', '5b47bbd8-260a-43f4-9b87-fbdc1c3c01d9', '', '{"name":"gone","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (10, 'ca2a1d5f-5f72-4c3c-95a7-57aaf1be9a38', '2026-12-31 20:19:10.842+00', '787bf062-4bec-436c-97a3-744ef0e91bab', 'signup-1', '5b47bbd8-260a-43f4-9b87-fbdc1c3c01d9', 'key_5b7af2fbe6e4d2ca', '{"sha256":"5b7af2fbe6e4d2cab1fee63b40541f7e0867c145d60469a80f0a4180e0b608b8","last_four":"hAcV","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (11, '27a28851-e35c-48fe-ac10-004654ef3f00', '2026-12-31 20:19:11.049+00', '1e393ee3-9f71-4658-8951-6c071daaaf6d', 'signup-1', '5b47bbd8-260a-43f4-9b87-fbdc1c3c01d9', '', '{"name":"gone","plan":"free","removed":true,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (12, 'b40cb461-5833-4fbf-86ea-92445c71de98', '2026-12-31 20:19:11.049+00', '1e393ee3-9f71-4658-8951-6c071daaaf6d', 'signup-1', '5b47bbd8-260a-43f4-9b87-fbdc1c3c01d9', 'key_5b7af2fbe6e4d2ca', '{"sha256":"5b7af2fbe6e4d2cab1fee63b40541f7e0867c145d60469a80f0a4180e0b608b8","last_four":"hAcV","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (13, '348b5284-68c8-4546-9a8c-8953a264be46', '2026-12-31 20:19:11.266+00', '42712d5c-af1f-4997-8999-5a800b9bf542', 'signup-1', 'f308d161-8ce9-4e4e-a6e2-7d589d5f5dc4', '', '{"name":"unpaid","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (14, '8f2519ef-9a89-436e-a5cf-1ed23c971933', '2026-12-31 20:19:11.471+00', 'b8d75373-3b5b-4856-a649-6bc54a7ac361', 'signup-1', 'f308d161-8ce9-4e4e-a6e2-7d589d5f5dc4', 'key_af98bac04ade7f5a', '{"sha256":"af98bac04ade7f5a8f2acebe1445c177a7e2719b1d554b0ad57aa1fcf4ca005a","last_four":"1D39","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (15, '1328da77-66b5-4966-a1d4-dbfd84814a75', '2026-12-31 20:19:11.628+00', 'b2e1267e-22c4-4626-bc3f-4822677ee253', 'signup-1', 'f308d161-8ce9-4e4e-a6e2-7d589d5f5dc4', '', '{"name":"unpaid","plan":"free","suspended":"fully"}');
INSERT INTO gateway_registry.migrations VALUES (1, '2026-12-31 20:19:01.083151+00');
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
