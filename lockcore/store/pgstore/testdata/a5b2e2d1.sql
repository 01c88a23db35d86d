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
INSERT INTO gateway_audit.additions VALUES ('history', 1, '2026-12-28 07:01:44.572468+00');
INSERT INTO gateway_audit.additions VALUES ('history', 2, '2026-12-28 07:01:44.572468+00');
INSERT INTO gateway_audit.additions VALUES ('lists', 1, '2026-12-28 07:01:44.572468+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 1, '2026-12-28 07:01:44.572468+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 2, '2026-12-28 07:01:44.572468+00');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'store', 'origin', '{"began":"2026-12-28T07:01:44.777535272Z"}');
INSERT INTO gateway_audit.lists VALUES ('registry_receipts', 'all', 'receipts', '{"receipts":[{"number":19,"stamp":"98b7ccdb-c16c-4ec7-8ebd-6432685f697c","time":"2026-12-28T07:01:49.143Z"}]}');
INSERT INTO gateway_audit.lists VALUES ('jobs', 'c3fea952-06b2-42ba-ae04-ff2434219bd6', 'cleanup', '{"first_attempt":"2026-12-28T07:01:49.297Z","overdue_seconds":172800,"overdue_set":"2026-12-28T07:01:49.297Z","start":{"started_at":"2026-12-28T07:01:49.297Z","worker":"cron-3 pid 4711","owner":"8875fe72ce9fd61b","expires_at":"2026-12-28T08:01:49.297Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '441fe83a-d97c-4483-b458-0539d5f63a0b', 'nightly', '{"first_attempt":"2026-12-28T07:01:49.253Z","overdue_seconds":129600,"overdue_set":"2026-12-28T07:01:49.26Z","last_success":{"worker":"cron-3 pid 4711","started_at":"2026-12-28T07:01:49.253Z","ended_at":"2026-12-28T07:01:49.26Z","duration_seconds":0.007},"period_seconds":43200,"start":{"started_at":"2026-12-28T07:01:49.253Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', 'c3fea952-06b2-42ba-ae04-ff2434219bd6', 'backup', '{"first_attempt":"2026-12-28T07:01:49.274Z","overdue_seconds":129600,"overdue_set":"2026-12-28T07:01:49.285Z","last_failure":{"worker":"cron-3 pid 4711","started_at":"2026-12-28T07:01:49.274Z","ended_at":"2026-12-28T07:01:49.285Z","reason":"exit code 1","duration_seconds":0.011},"start":{"started_at":"2026-12-28T07:01:49.274Z"}}');
INSERT INTO gateway_audit.lists VALUES ('admitted', 'all', 'credentials', '[{"project_id":"45893bc9-009d-4c90-b687-abd1eb382135","hash":"4448270836361706513","used":1798441304},{"project_id":"441fe83a-d97c-4483-b458-0539d5f63a0b","hash":"6127547052692389012","used":1798441304},{"project_id":"441fe83a-d97c-4483-b458-0539d5f63a0b","hash":"10766878524157465448","used":1798441304,"public":true},{"project_id":"c3fea952-06b2-42ba-ae04-ff2434219bd6","hash":"14013237246978546190","used":1798441304}]');
INSERT INTO gateway_audit.lists VALUES ('gateways', 'all', 'PZXE745UK34OGR5W4NK7X3XRAB', '{"name":"vm-19803","version":"0.9.0-dev.ga5b2e2d","policy_version":"3f4a2e4d5807","warnings":["the changed GATEWAY_JWT_SECRET_FILE was refused: GATEWAY_JWT_SECRET_FILE: line 1: 9 bytes are too short for a secret; use at least 32, for example the output of: openssl rand -base64 48. Correct the file. Until then, the gateway can''t start again.","policy.yaml:12: routes.PUT /videos/{id}/cover: uses no credits, although route / (line 5) has a cost; a cost isn''t inherited, so give it a cost, or cost: 0 if that is meant","policy.yaml:13: routes./legacy: uses no credits, although route / (line 5) has a cost; a cost isn''t inherited, so give it a cost, or cost: 0 if that is meant"],"problem_count":1,"failing_instances":[],"failing_issuers":[],"problems":[{"code":"file_refused","subject":"GATEWAY_JWT_SECRET_FILE","title":"the changed GATEWAY_JWT_SECRET_FILE was refused","details":"GATEWAY_JWT_SECRET_FILE: line 1: 9 bytes are too short for a secret; use at least 32, for example the output of: openssl rand -base64 48"}],"secret_fingerprints":["1745ca19"],"registry_change":19,"started_at":"2026-12-28T07:01:44.764Z","reported_at":"2026-12-28T07:02:20.766Z","uptime_seconds":36,"silent":false,"has_usage_heartbeat":true}');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'gateway', 'BYQMIJ7FJQE7J4EUBCOJZ2TAYE', '{"gateway":"vm-19803","reported":"2026-12-28T07:02:44.556578812Z","written":"2026-12-28T07:02:44.555399097Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '45893bc9-009d-4c90-b687-abd1eb382135', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-28T07:01:49.233Z","last_used":"2026-12-28T07:01:49.387Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'c3fea952-06b2-42ba-ae04-ff2434219bd6', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-28T07:01:49.274Z","last_used":"2026-12-28T07:01:49.43Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '441fe83a-d97c-4483-b458-0539d5f63a0b', 'website', '{"role":"anon","first_used":"2026-12-28T07:01:49.303Z","last_used":"2026-12-28T07:01:49.348Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '441fe83a-d97c-4483-b458-0539d5f63a0b', 'leaked', '{"role":"service_role","permissions":["*"],"revoked":true,"first_used":"2026-12-28T07:01:49.413Z","last_used":"2026-12-28T07:01:49.413Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'b785540c-6ae0-49f8-96a1-00ea2fd5240b', 'signup-1', '{"role":"service_role","permissions":["registry.manage"],"first_used":"2026-12-28T07:01:48.905Z","last_used":"2026-12-28T07:01:49.169Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '441fe83a-d97c-4483-b458-0539d5f63a0b', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-28T07:01:49.206Z","last_used":"2026-12-28T07:01:49.365Z"}');
INSERT INTO gateway_audit.migrations VALUES (1, '2026-12-28 07:01:44.572468+00');
INSERT INTO gateway_audit.notes VALUES ('inherited', '32');
INSERT INTO gateway_audit.notes VALUES ('gateway:MGOZZ4ONTVL7SGO2M6IUMZYAJR', '45 1798441365569893 1798441386569790 vm-19803');
INSERT INTO gateway_audit.records VALUES (1798441309049013, 'forwarded:1', '\x28b52ffd65011e0b2d0f0042e45a1e500f6107a066a796a14a4dc44253641a7ccc8ae432b249fb5723aa880418eb49ba71a973e5ee7e9fc90d0816068afe67e31ef972502f7522a262858f313d652d8f59d69c1ead84475a17f3398ffc29837dabf014b6637e53946b7b54322de8f870153c7278991c57e9d1ff52f01b301444c3b1e038701434f7722b1e79eed5c6a2f03a2df98c1d75d63413db59eaa439fb87e4d1af6ce93f0993eff35aada5ea1b265e63ceb5d646e4e6ba9cf77a61475683e85a0d42d666dff2e01abe797be76d7352ba13ffe2fabf9df0acf4e49ceeb607bd3d326babe01aba628ca2e323e581a1201a0a087c45bf19a5c4538a4f26b5bfe496d65a4ba61ce3fec33e099011a0e78f167181e4c8914e7425bce8ab7469e26f66e3756fbf76edcfa3a97aca95b4f16830246050543c1e1c1405da848584c3c3e3dc26a79546dd199af2e6ebd74e9962e896d9fb2ce33bf33df115c013e85bf0b4442bbcf9be8ddf894c21349698d694426779fab52c152b20e06220623cb5c2d47c2fbc284a16284f332f97501a720b51889807a44a77514e990d80d0a24079c23c94745c10c549f3501af3c02843cd0349c705a338372f814844f0adebcb198c90c30bbe94a1e6f5d9793d0e4e872bb8e8ae01e13c099baf4c847298591c0f56c4891af7243c0faa75905137ac4f77be5f');
INSERT INTO gateway_audit.records VALUES (-264214814177140, 'forwarded:1', '\xeac280f687ebb106f6fb0b');
INSERT INTO gateway_audit.records VALUES (-206076673575579, 'forwarded:1', '\xeac280f687ebb106f6fb0b');
INSERT INTO gateway_audit.records VALUES (-179714833466606, 'forwarded:1', '\xeac280f687ebb106f6fb0b');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xeac280f687ebb106f6fb0b');
INSERT INTO gateway_audit.records VALUES (-172098219166408, 'forwarded:1', '\xeac280f687ebb106f6fb0b');
INSERT INTO gateway_audit.records VALUES (-155262556048541, 'forwarded:1', '\xeac280f687ebb106f6fb0b');
INSERT INTO gateway_audit.records VALUES (-119920081233196, 'forwarded:1', '\xeac280f687ebb106f6fb0b');
INSERT INTO gateway_audit.records VALUES (-107037704271558, 'forwarded:1', '\xeac280f687ebb106f6fb0b');
INSERT INTO gateway_audit.records VALUES (-65731898722908, 'forwarded:1', '\xeac280f687ebb106f6fb0b');
INSERT INTO gateway_audit.records VALUES (-5708133202802, 'forwarded:1', '\xeac280f687ebb106f6fb0b');
INSERT INTO gateway_audit.records VALUES (1798441309200313, 'forwarded:1', '\x28b52ffd6501a9138d1800e2ba8c1e4035a003944c56ad50238490d0150ab0839290dd64376dce2fe958492302bc8a581a82b0281186ed7bfdd998197fd7bccf2a9e5ec65dcbccb952963557d023c68bdcbcbc092d316fdfddf5a95e27b5d641d395fc49e824a57b11f35bf5f5d2cbc9d2254b4e256e5fe6542bfd9f4ae7508bdef72199bba6766b9279a324d9255f86d10b21d2327eac45eecc4fee1d614328682058d0eb4c367d444dce4dfe9442785e6c89d6f104d53169ddddec3582aca6fa9cef8f778758da2b15fefa6b2df7455534ad2fe673238cce77d26d613e954c7ebd27adddd2958a8c9efd9bfbbd636a29fbc7203b57e9ffda4c2d7e944a51a2174cea76ebf7afb889eb5a32dcdd65cf5e7656ab35ad9ef792c42cf623bd89dfbf775ef04ba39bd2a54cf1529baa75d84dfdb3db176d47f04e22b7d38e1227c5dc49ad1a2dcebd3a27f184481d16d8d4b1ef8ed149f48ca6a117377e79725a79dd750c96928e4f17c9bbf2b8a0c040c71dbbaf1f254b3a0b97dbadfdf275de5a9e78cbd01b26b76322cba78d99e65d6a4c7bf0401302070d070907067899edeffd294d7a33a39531c6ab91b534cd56b61da3a52ce28988aadcc9fff86992574e295a294b9256b769193579f213808f8034ffab8a8e430c31a4f1cd91bdd3f0401302ae28539efddead4df6f549b53ef9ab4c3f984e0a680830282c78646c684840a08c2b0c0e0b08098dc414f7242cc8acaef097a7d73254b88ce9ae77b286c6ab6bc8ebc0d9405b8363e115ef39266f4be8509dc6afcdd74a5bbcfa786acd0f5620f062204a960131ab74976522d7146ba04871e2e629784a13073a81042a14e7cd4320892672dc826748a10ce10f487aa5ef40a09f213aca4081e2d43c20e98e3bece0c810b75b2b509c9b0792e2c43e49b042716e1e489abfff8e0d58a438691e48588ffd75584290814324504071d23c08925427f68d04cd8d40813abcf872904475977d3a1e888b58813a4c7c705c2a8d6e7e4571de3c645e52458804bb5166088c04cc318a028a93e6019034e228ce9b3778e7013fb89e5cd9a9bb3314a7944059cc13a019b8c14c8e075bc4891af7246c1e54eb20a3ae5a01deacbed9');
INSERT INTO gateway_audit.records VALUES (-257254047917660, 'forwarded:1', '\xf2fe92f687ebb106b0ee0f');
INSERT INTO gateway_audit.records VALUES (-242178567567241, 'forwarded:1', '\xf2fe92f687ebb106b0ee0f');
INSERT INTO gateway_audit.records VALUES (-240181878802201, 'forwarded:1', '\xf2fe92f687ebb106b0ee0f');
INSERT INTO gateway_audit.records VALUES (-236447396581188, 'forwarded:1', '\xf2fe92f687ebb106b0ee0f');
INSERT INTO gateway_audit.records VALUES (-206076673575579, 'forwarded:1', '\xf2fe92f687ebb106b0ee0f');
INSERT INTO gateway_audit.records VALUES (-201883654618769, 'forwarded:1', '\xf2fe92f687ebb106b0ee0f');
INSERT INTO gateway_audit.records VALUES (-196273079670902, 'forwarded:1', '\xf2fe92f687ebb106b0ee0f');
INSERT INTO gateway_audit.records VALUES (-187661175093402, 'forwarded:1', '\xf2fe92f687ebb106b0ee0f');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xf2fe92f687ebb106b0ee0f');
INSERT INTO gateway_audit.records VALUES (-119981384444773, 'forwarded:1', '\xf2fe92f687ebb106b0ee0f');
INSERT INTO gateway_audit.records VALUES (-105522794947649, 'forwarded:1', '\xf2fe92f687ebb106b0ee0f');
INSERT INTO gateway_audit.records VALUES (-74940691246977, 'forwarded:1', '\xf2fe92f687ebb106b0ee0f');
INSERT INTO gateway_audit.records VALUES (-64532083689490, 'forwarded:1', '\xf2fe92f687ebb106b0ee0f');
INSERT INTO gateway_audit.records VALUES (-11033817948130, 'forwarded:1', '\xf2fe92f687ebb106b0ee0f');
INSERT INTO gateway_audit.records VALUES (-10296862504766, 'forwarded:1', '\xf2fe92f687ebb106b0ee0f');
INSERT INTO gateway_audit.records VALUES (-4012231305161, 'forwarded:1', '\xf2fe92f687ebb106b0ee0f');
INSERT INTO gateway_audit.records VALUES (1798441309301176, 'ownership:1', '\x28b52ffd650174129d1800c2f6831e400fd8016499e122b359b98908d731da78f925d94d760237ccd3cb7d2102ed7f78f65b7a7ff697e3931e196c94b6dd1d08623099fd7ef8084dcadb358ca6d2a2528d46ab4d7ef5316363a6bac7e21d4302497fafe9ea8524378c09377d95f32fc3d7f246ae2de6503affe34efb5f5bfbdc99113a8d47172184985830a4f0297fa8a99852a92152a4a01616b6c27d82529a567f33ed65dce4ca6549292cfaa5e9b5c8a3ac636e06f5ffd9c1ab6d7658795010181038e82064cc448400434082612202350cca8302faa5f59f2eea98125f63f19d57a3d5425fb48aa1a31ade6335178dd1c8999babac5a58edd3e964442c1824100e121ceede8f719f0d1a6ae2cc56c7eee58ab4d2fe17526b63648ef9d0ebdcdfce4e3be28790296dd08d9ecd43cf82ee1452ed5ccade689d37ab3725df77f5fa334dd318548899fc3a9e5ee4516b3db90ea1757392db1f998cc7e86667e482bc707f9a7741846833241a0f10a8f16cb7c7887dd4b29ca1ebbab42f3cad4532bb3addf1a555c4c34eab7ef743e3ee3e64ce92842dd34bdafd8384864d4cf333c787b96fd5b3ba8f9415a3a5faa4d653f72a01b81048f3bf6aa0b8c30e3b1a93f3e073b67fc3b73c55ff36febbd68093001190e5f0d030766efb20dcfd356384a081161a0f15c54872daf3b956be5a2a5db54cff29928ed2a9dee3b1b1e1f1ca3863b41538165eb1a6ddfe74ba15cba0f7ca84b44c31ac747c4eb6036d200003082198e40031f5c802ea73a8b0106ab56c3273e3498088c74b4045a22118a2f41c052f4ac04178087e64c4038a5338621f0c0b5360e654f3a265698c37827d484a982f97118d62099ce6029ef4ce9c681e6894d4c8c849c840ae69e7cda326d0691850a9e1f88385d21c2fc42f82a10a032848309f5c309061971b53c0e3dc3c94f4c8226df2a9d4b804764e8986c9e6e681a44706b583cbf0ab816967e649e00123263ea4223724a42629224cec95e3693c34b519b3723760c0ea869190843244f326dd79481c5c519c1e72b02161c37308218fb516c8d9ab63c05b98f0648e0468225df9100717c330cea74c5c018544058e480833a61a1c64d4412b58db5551');
INSERT INTO gateway_audit.records VALUES (-255291365465711, 'ownership:1', '\xf0a69ff687ebb106e0ea0a');
INSERT INTO gateway_audit.records VALUES (-251755740530056, 'ownership:1', '\xf0a69ff687ebb106e0ea0a');
INSERT INTO gateway_audit.records VALUES (-226688943625775, 'ownership:1', '\xf0a69ff687ebb106e0ea0a');
INSERT INTO gateway_audit.records VALUES (-215144939649963, 'ownership:1', '\xf0a69ff687ebb106e0ea0a');
INSERT INTO gateway_audit.records VALUES (-196837720229889, 'ownership:1', '\xf0a69ff687ebb106e0ea0a');
INSERT INTO gateway_audit.records VALUES (-190582944586138, 'ownership:1', '\xf0a69ff687ebb106e0ea0a');
INSERT INTO gateway_audit.records VALUES (-186198547856847, 'ownership:1', '\xf0a69ff687ebb106e0ea0a');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xf0a69ff687ebb106e0ea0a');
INSERT INTO gateway_audit.records VALUES (-160113616036023, 'ownership:1', '\xf0a69ff687ebb106e0ea0a');
INSERT INTO gateway_audit.records VALUES (-158494190156160, 'ownership:1', '\xf0a69ff687ebb106e0ea0a');
INSERT INTO gateway_audit.records VALUES (-155120601683158, 'ownership:1', '\xf0a69ff687ebb106e0ea0a');
INSERT INTO gateway_audit.records VALUES (-145714129323261, 'ownership:1', '\xf0a69ff687ebb106e0ea0a');
INSERT INTO gateway_audit.records VALUES (-125179140307760, 'ownership:1', '\xf0a69ff687ebb106e0ea0a');
INSERT INTO gateway_audit.records VALUES (-102162221345359, 'ownership:1', '\xf0a69ff687ebb106e0ea0a');
INSERT INTO gateway_audit.records VALUES (-96981573703300, 'ownership:1', '\xf0a69ff687ebb106e0ea0a');
INSERT INTO gateway_audit.records VALUES (-83722201790168, 'ownership:1', '\xf0a69ff687ebb106e0ea0a');
INSERT INTO gateway_audit.records VALUES (-74740591956548, 'ownership:1', '\xf0a69ff687ebb106e0ea0a');
INSERT INTO gateway_audit.records VALUES (-73122257639250, 'ownership:1', '\xf0a69ff687ebb106e0ea0a');
INSERT INTO gateway_audit.records VALUES (-59913987280015, 'ownership:1', '\xf0a69ff687ebb106e0ea0a');
INSERT INTO gateway_audit.records VALUES (-54653719768918, 'ownership:1', '\xf0a69ff687ebb106e0ea0a');
INSERT INTO gateway_audit.records VALUES (1798441309269395, 'unchanged:1', '\x28b52ffd450001e602b50a00a2d43a205089db200eff9bacf18688d95cca391451d510b22b2bb2e42c90be77d538b5078685c449d176f583b28fe72ab3f284c80e402c42dc3f98f5680090772c4e51603c14040b875bcfb05cdb0f395f94a810335cc58c2db9c3b5ea9ff2a255dca91975a75596ce3564ef29ecf4181da5a3437dde6bc7b09034dfac67241256234904924de58a8d03555249251d4eadf471af68eb99c437eb0fb76a62c42d0c9045c7c234f4895cbbebb7a634d7334b83f902664140ab472d7b756c6152cd30bd313acf446f6c5d21e6ce64a57c14e783e621e5803a78149bb9f3b7b74efaa36bc970cf6144ee1bbb39b7a707240001a426c460ee029b73310490988537402ebcca2de63548eebc29cfda163491251ffeae0e10165c1a2c64b203e9018f139a677bbb6a22f3c37bf0dee55477ad90216e2e755e4907a9270c82c10a2fa41a251ec8ae91c575d142d4e59e843b0faaed4146ddb202c8394533');
INSERT INTO gateway_audit.records VALUES (-274574263469256, 'unchanged:1', '\xa6b69bf687ebb106a2c602');
INSERT INTO gateway_audit.records VALUES (-197562936252278, 'unchanged:1', '\xa6b69bf687ebb106a2c602');
INSERT INTO gateway_audit.records VALUES (-190582944586138, 'unchanged:1', '\xa6b69bf687ebb106a2c602');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xa6b69bf687ebb106a2c602');
INSERT INTO gateway_audit.records VALUES (-141170723379917, 'unchanged:1', '\xa6b69bf687ebb106a2c602');
INSERT INTO gateway_audit.records VALUES (-102162221345359, 'unchanged:1', '\xa6b69bf687ebb106a2c602');
INSERT INTO gateway_audit.records VALUES (-18815750811786, 'unchanged:1', '\xa6b69bf687ebb106a2c602');
INSERT INTO gateway_audit.records VALUES (1798441309430226, 'forwarded:1', '\x28b52ffd650115108521006a44d80b28008db60e5c5037687e88ff19c1102ba461775759c751ac188700b9a58d2c856386045effff4e1f42ac00a500ba006a935a35b5bd9fb2eed6d820549f2d6d629b9a5aa8b51a14f21dc8ee52129fcd3b1ae6ad5d8eb1a53c4af7fcd3c1d6f9ccb55f6b6d8eab11b27cee1fc00445c46544f38f0827a27945f1a8502c2878dd4b2a31a1562f16b3fc7fbc51cdccdb0d69b18b5d3495189ee18f8559fc9fc481ff00ae339b4b3e5eab6e355476dd1adb93eaec7ea6eec4ea29d7bc78dd90b6a12d8453aa92b2e73e2d35bd2de9aad6741add6cedc59a3653ad45b702d1d1c32050342816c6f16f22240dd37820be40d2ca77f82b8ad5364e1dfdd9ab8d1d1f5306a353d5582b7cec75a3eac6921fa78140b72931095f52cdade6d4de7775a85a1564ab6a3dffc951396ec69b9a2976efed364fa7c9b96b7ab09579455dd1a957dc12f94d5c8b7971528ee127095d9b6350f7c556f976f545c8cfad766aa56d8ee37c4f3664b3a172634e9b53ad50b5a6ef2db58917b3b4d8b5f8b96e8bcd99f803eba46b740e35bd6e7d9ba2aed9f3bf6144323002824ba86d3cfe6898899e442251d0371eb4308025b478e341cd331a579093a088642042df80685c89609827423aa344fcc169824c24200805cd4f3091a13138cccb6442c103af6d6d59bd5dcdf7a564c6ca667cfa9a6afde84f9b7c91b1e6ff409644e291b0b78b4d0941247078581206a324707868c0d66bad56354bef19bbfd9f501b73a7d1596b3b1895e163891d7b8a857c0733f10d72fc018abc033949e3410df29fc7c7a925b59a3db5f6bd6eaf25014fc33cbe41ef4814b4809023b9385a1889831cc5210e1e2d8e1622ef408ec828e817063d448f039140cd4bff06fab87c0165168f0ab34019a09789e2134bb2040cb4b5d2f2f4f96ece966a2e95293a6de656a718ebfb630c9f64dec71b0f7ac6e28d88168fa86190a31051160605701a262247e11f08d3a06f3c684990f38d07311646c2d1a3b038095a1246d230c85178863f90933420969732810d3379191220703800f1e0e09c6aceb1e89cbb330b7b20b0420108d26661620f485d892346a2d9050869b9e9596877519d011c5ac4318d4ae88087c29a2f3483430326a500fa0cc7f569776d48cd25a7e0128b46d23819dd43e132a8ff0cc36da461f833a09ecbd71602e1ada6e466c1ef7199828e000774d48a5e7e9e25bf90303168c729e7d03e230dcc9c6e5ec779053aca384fa563eec4d45909974c06a48b568e18fa90e1067276105dfc6fcd00e66d715e6c1d0d5deb0c3e5aaec409e2cb95a7c3897aac4ef8d704084e9ff32188ef208c0e27eab13a61601318387d7a9c34bf5407c453756c9db0542650719c32a4f9473338a4b1744ea3d98ac488264638e93823a82d04bf7cfac0489c35eff79edae9cc1733d7cc2768094019a791759ea4d9448249de1bdd2357d3c6d8c4a8c62045b1630ae6084ce9882b9fe129dc6b9079508d838c3a6a0535cc3841');
INSERT INTO gateway_audit.records VALUES (-270847381986287, 'forwarded:1', '\xa487aff687ebb10684ab09');
INSERT INTO gateway_audit.records VALUES (-233769045340657, 'forwarded:1', '\xa487aff687ebb10684ab09');
INSERT INTO gateway_audit.records VALUES (-214559283567287, 'forwarded:1', '\xa487aff687ebb10684ab09');
INSERT INTO gateway_audit.records VALUES (-194648565427540, 'forwarded:1', '\xa487aff687ebb10684ab09');
INSERT INTO gateway_audit.records VALUES (-190582944586138, 'forwarded:1', '\xa487aff687ebb10684ab09');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xa487aff687ebb10684ab09');
INSERT INTO gateway_audit.records VALUES (-157228151882430, 'forwarded:1', '\xa487aff687ebb10684ab09');
INSERT INTO gateway_audit.records VALUES (-155120601683158, 'forwarded:1', '\xa487aff687ebb10684ab09');
INSERT INTO gateway_audit.records VALUES (-110899662772217, 'forwarded:1', '\xa487aff687ebb10684ab09');
INSERT INTO gateway_audit.records VALUES (-102162221345359, 'forwarded:1', '\xa487aff687ebb10684ab09');
INSERT INTO gateway_audit.records VALUES (-56905427861412, 'forwarded:1', '\xa487aff687ebb10684ab09');
INSERT INTO gateway_audit.records VALUES (-52125413077888, 'forwarded:1', '\xa487aff687ebb10684ab09');
INSERT INTO gateway_audit.records VALUES (-40168671158085, 'forwarded:1', '\xa487aff687ebb10684ab09');
INSERT INTO gateway_audit.records VALUES (-16844415446947, 'forwarded:1', '\xa487aff687ebb10684ab09');
INSERT INTO gateway_audit.records VALUES (1798441347479830, 'ownership:1', '\x28b52ffd65011403c50700b24e281c8027c800cc969ea831e623e97f146aa2eeee44e8928dc1900960ea05784b6ef77d66ed4d19967ab438c94b76632af04edb5aa4ab6b641b40420096ae51c181912245f2ca97a461de56791eedd74d53c52c5f38060c0a480744c2c03d9c47956cbe2dcc7d401c8926482010ccc16b77fc9d43af2ea8e03b1d9ba22b5bf44123ef685a7e9267b8326409e8d11919e64bde523c65e95d94ba18a7ad664a6b463c261d0015106681f184804003f8332fb670200118190614a49ca0791544e725888333109c261083110836fd35028c53830be897570117e53be3ddbc207ae94a7839905d238beba285a8cb3d09771e54db838cba6505cc1304d5');
INSERT INTO gateway_audit.records VALUES (-245772852028443, 'ownership:1', '\xace4d39a88ebb106b09703');
INSERT INTO gateway_audit.records VALUES (-224705323076806, 'ownership:1', '\xace4d39a88ebb106b09703');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xace4d39a88ebb106b09703');
INSERT INTO gateway_audit.records VALUES (-155120601683158, 'ownership:1', '\xace4d39a88ebb106b09703');
INSERT INTO gateway_audit.records VALUES (-59204580656450, 'ownership:1', '\xace4d39a88ebb106b09703');
INSERT INTO gateway_audit.segments VALUES ('unchanged:1', 1798441309248514, 1798441309269395, 1275);
INSERT INTO gateway_audit.segments VALUES ('forwarded:1', 1798441308950970, 1798441309430226, 7342);
INSERT INTO gateway_audit.segments VALUES ('ownership:1', 1798441309212424, 1798441347479830, 4175);
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-28 07:00:00+00', '45893bc9-009d-4c90-b687-abd1eb382135', 3, 0, 1, 1, 1, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-28 07:00:00+00', '441fe83a-d97c-4483-b458-0539d5f63a0b', 2, 1, 1, 6, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-28 07:00:00+00', '441fe83a-d97c-4483-b458-0539d5f63a0b', 3, 0, 1, 0, 0, 0, 'address', '127.0.0.1');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-28 07:00:00+00', 'c3fea952-06b2-42ba-ae04-ff2434219bd6', 1, 0, 1, 5, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-28 00:00:00+00', '45893bc9-009d-4c90-b687-abd1eb382135', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-28 00:00:00+00', '441fe83a-d97c-4483-b458-0539d5f63a0b', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-28 00:00:00+00', 'c3fea952-06b2-42ba-ae04-ff2434219bd6', 1, 0, 1, 5, 0, 1, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-28 07:00:00+00', '45893bc9-009d-4c90-b687-abd1eb382135', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-28 07:00:00+00', '441fe83a-d97c-4483-b458-0539d5f63a0b', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-28 07:00:00+00', 'c3fea952-06b2-42ba-ae04-ff2434219bd6', 1, 0, 1, 5, 0, 1, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '45893bc9-009d-4c90-b687-abd1eb382135', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '441fe83a-d97c-4483-b458-0539d5f63a0b', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', 'c3fea952-06b2-42ba-ae04-ff2434219bd6', 1, 0, 1, 5, 0, 1, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_periods VALUES ('month', '2026-12-01 00:00:00+00', 9, 1, 4, 12, 1, 720, 4);
INSERT INTO gateway_audit.usage_periods VALUES ('day', '2026-12-28 00:00:00+00', 9, 1, 4, 12, 1, 720, 4);
INSERT INTO gateway_audit.usage_periods VALUES ('hour', '2026-12-28 07:00:00+00', 9, 1, 4, 12, 1, 1601, 4);
INSERT INTO gateway_audit.usage_writers VALUES ('6FEWVPB7ZTFW3YXH4VYX2QUWNG', 4, '2026-12-28 07:02:29.555706+00');
INSERT INTO gateway_locks.additions VALUES ('days', 1, '2026-12-28 07:01:44.36452+00');
INSERT INTO gateway_locks.additions VALUES ('lines', 1, '2026-12-28 07:01:44.36452+00');
INSERT INTO gateway_locks.days VALUES ('441fe83a-d97c-4483-b458-0539d5f63a0b', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2026-12-28 00:00:00+00', 1);
INSERT INTO gateway_locks.days VALUES ('441fe83a-d97c-4483-b458-0539d5f63a0b', 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2026-12-28 00:00:00+00', 3);
INSERT INTO gateway_locks.leases VALUES ('441fe83a-d97c-4483-b458-0539d5f63a0b', 'KKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKK', 'bfca09ab-5e97-4339-a3b7-74105dd975bf', 1798441309209906, '2026-12-28 08:01:49.209+00', '2026-12-28 07:01:49.209+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('441fe83a-d97c-4483-b458-0539d5f63a0b', 'migration', 'c45b3c01-ad3e-44cd-8715-4631375ed126', 1798441309221889, '2027-03-28 07:01:49.221+00', '2026-12-28 07:01:49.221+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('45893bc9-009d-4c90-b687-abd1eb382135', 'report:7', 'c0ebd23c-c9a7-45e9-9776-1548fe5e1e2c', 1798441309237595, '2026-12-28 07:11:49.237+00', '2026-12-28 07:01:49.237+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('441fe83a-d97c-4483-b458-0539d5f63a0b', 'nightly.done', 'a0d5f382-1161-4307-b5de-26188a929a4f', 1798441309260529, '2026-12-28 19:01:49.26+00', '2026-12-28 07:01:49.26+00', 'cron-3 pid 4711 (started 2026-12-28T07:01:49.253Z)', false);
INSERT INTO gateway_locks.leases VALUES ('c3fea952-06b2-42ba-ae04-ff2434219bd6', 'cleanup', '1cd2c7ac-f42d-4788-89be-4cd9ea241632', 1798441309297830, '2026-12-28 08:01:49.297+00', '2026-12-28 07:01:49.297+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('441fe83a-d97c-4483-b458-0539d5f63a0b', 'report:7', 'c0526b6a-56b8-463c-a64f-74f7f214370d', 1798441309226867, '2026-12-28 07:11:49.226+00', '2026-12-28 07:01:49.226+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.lines VALUES ('441fe83a-d97c-4483-b458-0539d5f63a0b', 'report:7', '\x0100000193fb1f08427a2bb757042000000000036264313162383661623732353138646200427a2bb75f49600043198eb105f039a093fb1f0800006331663337646266396634363163353200427a2bb75f87600043198eb1062d489093fb1f0800006235643661336334653731383666363900427a2bb75fc5f00043198eb1066a6ce493fb1f080000', '2026-12-28 07:04:26.439+00');
INSERT INTO gateway_locks.migrations VALUES (1, '2026-12-28 07:01:44.36452+00');
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff0000', 1798441364554704, 0, '2026-12-28 07:02:43.557256+00', '2026-12-28 07:02:00+00', 10, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('c3fea952-06b2-42ba-ae04-ff2434219bd6', 1798441347450927, 1, '2026-12-28 07:02:44.561873+00', '2026-12-28 07:02:00+00', 2, 0, '2026-12-28 07:01:00+00', 1, 0);
INSERT INTO gateway_locks.projects VALUES ('441fe83a-d97c-4483-b458-0539d5f63a0b', 1798441309260529, 4, '2026-12-28 07:02:44.570197+00', '2026-12-28 07:02:00+00', 3, 0, '2026-12-28 07:01:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('45893bc9-009d-4c90-b687-abd1eb382135', 1798441309237595, 1, '2026-12-28 07:01:48.242523+00', '2026-12-28 07:01:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_registry.changes VALUES (1, '4aea5e86-167c-4c42-b4bb-27a040d5db73', '2026-12-28 07:01:48.91+00', 'ef6397b2-0cee-4d12-a1ce-c27917489245', 'signup-1', '3df2d833-19b9-44f9-90f5-55795d3f3e48', '', '{"billing_day":17,"burst":20,"name":"acme","plan":"pro","requests_per_minute":600,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (2, '182dce93-335f-48d5-add3-5e5d08303c8f', '2026-12-28 07:01:48.959+00', '2b710975-b6ad-4ffd-8d09-3d2b5ee012dc', 'signup-1', '3df2d833-19b9-44f9-90f5-55795d3f3e48', 'key_6a9629eaa6c8c48a', '{"sha256":"6a9629eaa6c8c48a2b6c1c306648ab195a881044b31c51ab5dd51758380eb60d","label":"server","last_four":"****","role":"service_role","permissions":["orders","locks.manage"]}');
INSERT INTO gateway_registry.changes VALUES (3, 'a6163ac0-6064-42d3-986c-593e5c287ce1', '2026-12-28 07:01:48.975+00', '0c3aa60c-416f-4ac9-9cb4-88258d82fb1d', 'signup-1', '3df2d833-19b9-44f9-90f5-55795d3f3e48', 'key_f45adbc36d8a6130', '{"sha256":"f45adbc36d8a6130c2b8b1ee3366a9c1a552bf3679c7dd4fe497db3373c8aa9b","last_four":"****","role":"anon","expires_at":"2112-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (4, '96faf462-7565-42ab-9839-7c39462e88d0', '2026-12-28 07:01:48.987+00', 'dba74589-9a91-41b2-94a7-cca370c1a351', 'signup-1', '3df2d833-19b9-44f9-90f5-55795d3f3e48', 'key_8110119be6d9cbaf', '{"sha256":"8110119be6d9cbafea4f165b61fcd01ddc0a5a185fc70004d923903fab033819","label":"wrapped","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (5, 'd467a920-1d6e-458d-afc6-c2dc2d16077f', '2026-12-28 07:01:49.001+00', '0a8c1737-4255-45d1-9332-4e70290521db', 'signup-1', '3df2d833-19b9-44f9-90f5-55795d3f3e48', 'key_9166993b3e418d28', '{"sha256":"9166993b3e418d28efc4b17beb459149d94cd0d77f03666ec1f554bff75989d9","label":"leaked","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (6, '1d1d1a60-e3d8-43d9-91c1-77bef88dabf8', '2026-12-28 07:01:49.014+00', '4ba2befb-5d23-4beb-a052-2701e6173475', 'signup-1', '3df2d833-19b9-44f9-90f5-55795d3f3e48', 'key_9166993b3e418d28', '{"sha256":"9166993b3e418d28efc4b17beb459149d94cd0d77f03666ec1f554bff75989d9","label":"leaked","last_four":"****","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (7, 'aa17de33-13c6-4e04-bec5-e6c72314c677', '2026-12-28 07:01:49.026+00', 'f1050c63-deb4-42c3-9550-56b1e4071ae0', 'signup-1', '3df2d833-19b9-44f9-90f5-55795d3f3e48', 'key_8d2908888e80ef17', '{"sha256":"8d2908888e80ef17869c27af66eec96fc952a0d89826a102f113516f69acf36d","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (8, '976f0b87-f45d-4ed2-984a-575e71077b8c', '2026-12-28 07:01:49.042+00', '1dfc9d57-fab2-46b3-ab56-6c1127d031b6', 'signup-1', '3df2d833-19b9-44f9-90f5-55795d3f3e48', 'key_8d2908888e80ef17', '{"sha256":"8d2908888e80ef17869c27af66eec96fc952a0d89826a102f113516f69acf36d","last_four":"****","role":"service_role","expires_at":"2020-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (9, '600506e3-1862-4ed2-bbdc-977ed4eb5ddf', '2026-12-28 07:01:49.055+00', '9347f8d7-8a5f-4935-927d-e1ef078f2815', 'signup-1', '3df2d833-19b9-44f9-90f5-55795d3f3e48', 'key_2f249a9e9b6e4a50', '{"sha256":"2f249a9e9b6e4a50e86fa7e61ca86728ccf3874d14d6c2c9fd4ddbad3006c0c8","last_four":"PKx7","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (10, '74b9f687-9bb1-4437-a58f-e321c511c2c1', '2026-12-28 07:01:49.077+00', 'b93d3c4c-4077-4fb0-a024-da13b418d98f', 'signup-1', '3df2d833-19b9-44f9-90f5-55795d3f3e48', 'key_0327f113400c7d6e', '{"sha256":"0327f113400c7d6e88208dc7ab32fff3655e2f417af6d6d1dd1512b675c36397","last_four":"ElGz","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (11, '60cea6c5-d2ec-4361-95b9-36babaf159a1', '2026-12-28 07:01:49.09+00', 'aa4cd073-5c34-4627-8ccc-0266783c3f97', 'signup-1', '3df2d833-19b9-44f9-90f5-55795d3f3e48', 'key_0327f113400c7d6e', '{"sha256":"0327f113400c7d6e88208dc7ab32fff3655e2f417af6d6d1dd1512b675c36397","last_four":"ElGz","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (12, '0669aec0-f007-4b14-8b9c-464e22559446', '2026-12-28 07:01:49.097+00', '763209e0-56f8-4781-9a95-551a6a37b0fe', 'signup-1', '3df2d833-19b9-44f9-90f5-55795d3f3e48', 'deploy-1', '{"revoked":true,"signed":true}');
INSERT INTO gateway_registry.changes VALUES (13, 'e2da8ad7-467b-48a7-ae0b-045fb7fe8865', '2026-12-28 07:01:49.112+00', '61faa2cd-7713-41b8-9276-82034c14bde6', 'signup-1', '4e2f8bdd-1536-4c45-b766-b6fe87d08e3d', '', '{"name":"gone","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (14, 'fac1fb96-9edc-45bc-914d-e570da5b8247', '2026-12-28 07:01:49.116+00', '4a908699-c86d-4435-a8ac-a7ac827a92a8', 'signup-1', '4e2f8bdd-1536-4c45-b766-b6fe87d08e3d', 'key_60a255ec03199a8b', '{"sha256":"60a255ec03199a8b5d44739c526d0cfc55926f36966f7a2190a6951ac46b4c07","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (15, '49bc31f4-6708-445f-9d92-e77597f65a36', '2026-12-28 07:01:49.125+00', '5cbb1569-0347-45d0-8690-7776cf0548b5', 'signup-1', '4e2f8bdd-1536-4c45-b766-b6fe87d08e3d', '', '{"name":"gone","removed":true,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (16, '37e7c224-0f02-4821-8c1e-59b4955ee1be', '2026-12-28 07:01:49.125+00', '5cbb1569-0347-45d0-8690-7776cf0548b5', 'signup-1', '4e2f8bdd-1536-4c45-b766-b6fe87d08e3d', 'key_60a255ec03199a8b', '{"sha256":"60a255ec03199a8b5d44739c526d0cfc55926f36966f7a2190a6951ac46b4c07","last_four":"****","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (17, 'a354b738-bd42-4ef5-b98b-16c361197711', '2026-12-28 07:01:49.129+00', 'f2a823e4-fe96-4335-997a-6862cd95aa43', 'signup-1', '9014ce43-7a55-4f89-93cf-d66a51fd1682', '', '{"name":"unpaid","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (18, '4f3cc142-05fb-4a02-a262-a7e42cdad8f4', '2026-12-28 07:01:49.137+00', '32585f4a-e588-4719-96af-87a221112989', 'signup-1', '9014ce43-7a55-4f89-93cf-d66a51fd1682', 'key_cff5730e5e58c625', '{"sha256":"cff5730e5e58c625325d9d15ea177984dfe138e0f32c89c0fa0192d88bd7999c","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (19, '98b7ccdb-c16c-4ec7-8ebd-6432685f697c', '2026-12-28 07:01:49.143+00', 'c8885fcd-eb8d-4b06-812e-ad9b53634229', 'signup-1', '9014ce43-7a55-4f89-93cf-d66a51fd1682', '', '{"name":"unpaid","suspended":"fully"}');
INSERT INTO gateway_registry.migrations VALUES (1, '2026-12-28 07:01:44.521665+00');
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
ALTER TABLE ONLY gateway_registry.additions
    ADD CONSTRAINT additions_pkey PRIMARY KEY (topic, version);
ALTER TABLE ONLY gateway_registry.changes
    ADD CONSTRAINT changes_pkey PRIMARY KEY (number);
ALTER TABLE ONLY gateway_registry.migrations
    ADD CONSTRAINT migrations_pkey PRIMARY KEY (version);
CREATE INDEX records_segment_key_idx ON gateway_audit.records USING btree (segment, key);
CREATE INDEX days_by_day ON gateway_locks.days USING btree (day);
CREATE INDEX leases_by_expiry ON gateway_locks.leases USING btree (project, expires_at) WHERE (expires_at IS NOT NULL);
CREATE INDEX changes_of_project ON gateway_registry.changes USING btree (project, number);
ALTER INDEX gateway_audit.usage_pkey ATTACH PARTITION gateway_audit.usage_days_pkey;
ALTER INDEX gateway_audit.usage_pkey ATTACH PARTITION gateway_audit.usage_hours_pkey;
ALTER INDEX gateway_audit.usage_pkey ATTACH PARTITION gateway_audit.usage_months_pkey;
