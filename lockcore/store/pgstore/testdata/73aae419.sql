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
    unlisted bigint NOT NULL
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
    unlisted bigint NOT NULL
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
    unlisted bigint NOT NULL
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
    unlisted bigint NOT NULL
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
INSERT INTO gateway_audit.additions VALUES ('history', 1, '2026-12-26 18:10:21.734467+00');
INSERT INTO gateway_audit.additions VALUES ('history', 2, '2026-12-26 18:10:21.734467+00');
INSERT INTO gateway_audit.additions VALUES ('lists', 1, '2026-12-26 18:10:21.734467+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 1, '2026-12-26 18:10:21.734467+00');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'gateway', 'XWQIT7PZYKZ7UWG2SRL6ACQQLZ', '{"gateway":"vm-4624","reported":"2026-12-26T18:10:22.911681827Z","written":"2026-12-26T18:10:22.821219127Z","ended":"2026-12-26T18:10:22.911681827Z","complete":true}');
INSERT INTO gateway_audit.lists VALUES ('usage_gaps', 'apart', '2026-12-26', '{"cause":"apart","from":"2026-12-26T00:00:00Z","until":"2026-12-26T23:59:59.999999999Z"}');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'gateway', 'P4RCEWAL223WSB5KKRFWKFGFYY', '{"gateway":"","reported":"2026-12-26T18:10:20.658419432Z","written":"2026-12-26T18:10:20.658419432Z","complete":true}');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'store', 'origin', '{"began":"2026-12-26T18:10:20.002930413Z","copied":"2026-12-26T18:10:23.630119212Z","source_used":"2026-12-26T18:10:20.658419432Z"}');
INSERT INTO gateway_audit.lists VALUES ('gateways', 'all', '5ERHWRUITKQVGITUXSTJWB2PBN', '{"name":"vm-4688","version":"73aae419","policy_version":"14a4ad7830bc","warnings":[],"problem_count":0,"failing_instances":[],"failing_issuers":[],"secret_fingerprints":["4e4156a1","3213c8f6"],"registry_change":26,"started_at":"2026-12-26T18:10:24.798Z","reported_at":"2026-12-26T18:10:28.807Z","uptime_seconds":4,"silent":false,"has_usage_heartbeat":true}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', 'nightly', '{"first_attempt":"2026-12-26T18:10:27.805Z","overdue_seconds":129600,"overdue_set":"2026-12-26T18:10:28.541Z","last_success":{"worker":"cron-3 pid 4711","started_at":"2026-12-26T18:10:28.199Z","ended_at":"2026-12-26T18:10:28.539Z","duration_seconds":0.34},"last_failure":{"worker":"cron-3 pid 4711","started_at":"2026-12-26T18:10:27.805Z","ended_at":"2026-12-26T18:10:28.16Z","reason":"exit code 3","duration_seconds":0.355},"period_seconds":43200,"start":{"started_at":"2026-12-26T18:10:28.199Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', 'ceeccb8a-0c6e-4171-b441-120a13557400', 'backup', '{"first_attempt":"2026-12-26T18:10:28.665Z","overdue_seconds":129600,"overdue_set":"2026-12-26T18:10:29.045Z","last_failure":{"worker":"cron-3 pid 4711","started_at":"2026-12-26T18:10:28.665Z","ended_at":"2026-12-26T18:10:29.043Z","reason":"exit code 1","duration_seconds":0.378},"start":{"started_at":"2026-12-26T18:10:28.665Z"}}');
INSERT INTO gateway_audit.lists VALUES ('keys', '5627e350-0eff-40e6-a8df-7fd91d4c6949', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-26T18:10:29.107Z","last_used":"2026-12-26T18:10:29.146Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', 'website', '{"role":"anon","first_used":"2026-12-26T18:10:29.58Z","last_used":"2026-12-26T18:10:29.64Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'ab94b48f-ea1c-41ba-847e-d4ac87442284', 'signup-1', '{"role":"service_role","permissions":["registry.manage"],"first_used":"2026-12-26T18:10:25.104Z","last_used":"2026-12-26T18:10:27.257Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-26T18:10:20.568Z","last_used":"2026-12-26T18:10:29.729Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'ceeccb8a-0c6e-4171-b441-120a13557400', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-26T18:10:28.661Z","last_used":"2026-12-26T18:10:29.044Z"}');
INSERT INTO gateway_audit.lists VALUES ('jobs', 'ceeccb8a-0c6e-4171-b441-120a13557400', 'cleanup', '{"first_attempt":"2026-12-26T18:10:30.003Z","overdue_seconds":129600,"overdue_set":"2026-12-26T18:10:30.003Z","start":{"started_at":"2026-12-26T18:10:30.003Z","worker":"cron-3 pid 4711","expires_at":"2026-12-26T19:10:30.003Z"}}');
INSERT INTO gateway_audit.lists VALUES ('keys', '9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', 'leaked', '{"role":"service_role","permissions":["*"],"revoked":true,"first_used":"2026-12-26T18:10:29.91Z","last_used":"2026-12-26T18:10:29.91Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', 'last-year', '{"role":"service_role","permissions":["*"],"expires_at":"2026-12-25T18:10:19Z","first_used":"2026-12-26T18:10:29.925Z","last_used":"2026-12-26T18:10:29.925Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'ceeccb8a-0c6e-4171-b441-120a13557400', 'deploy', '{"role":"service_role","permissions":["locks.manage"],"expires_at":"2027-03-26T18:10:19Z","old_secret":true,"first_used":"2026-12-26T18:10:29.952Z","last_used":"2026-12-26T18:10:29.952Z"}');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'gateway', 'N66PBTDXB63HDONPOODGGGUSS6', '{"gateway":"vm-4688","reported":"2026-12-26T18:10:54.729217333Z","written":"2026-12-26T18:10:54.714087383Z"}');
INSERT INTO gateway_audit.migrations VALUES (1, '2026-12-26 18:10:21.734467+00');
INSERT INTO gateway_audit.notes VALUES ('inherited', '32');
INSERT INTO gateway_audit.notes VALUES ('gateway:VQ5A7CZZP5QNYAH26PLWZ6IXOB', '58 1798308654192146 1798308666934586 vm-4688');
INSERT INTO gateway_audit.records VALUES (1798308625416124, 'forwarded:1', '\x28b52ffd450001f9015d0700e2ce2a1e504be000f82f8e16df606f4b76451afc12d1584b92f88a94c7954d1432bce787a4391cd881412060cecbf92de829d1e16667c70bd3e1493f4ec47b2be7cb0ae021a0dbfc101a922041c2ca684817cdd4d26aecb65649d78acf29db1f26b4a7da14c3b4c661180c382c160e45822df2141812128ae3adfa732bf4758cdf8752fe542276ad9f7e12e2c2a8e69864158189e82c307a9a677677571ebdb476cb05dd62f553a6ccb55d4e6b36140008ae5906f7d6f9ad331c9139bc00d41934af6f3bb4b707af5bcee056770d489c2721f2154504c06166c2f16037e2445dee49b8f3a0da1e64d42d2b1b18b07d');
INSERT INTO gateway_audit.records VALUES (-228402925031997, 'forwarded:1', '\xf8fe83adabe3b10682f308');
INSERT INTO gateway_audit.records VALUES (-210813742953664, 'forwarded:1', '\xf8fe83adabe3b10682f308');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xf8fe83adabe3b10682f308');
INSERT INTO gateway_audit.records VALUES (-48805655821519, 'forwarded:1', '\xf8fe83adabe3b10682f308');
INSERT INTO gateway_audit.records VALUES (1798308625665600, 'forwarded:1', '\x28b52ffd450001fd01050700c20e2a1e80294da01dc8b629a0561ba5c80380c8d0bb6d6e993ec924e4d8c8c4060c479e92ce1d3d65cabf3d21dce3614e9bc9fb75dff3be5fe64209d010a07aee03862ba698823099727e972cd6c058c86a6a1469ed5856869271f3364ba51111b666a591180402030b85429240ace29cb08080482457c41f29536f5e74b55a77b3536b44bf9e96d244c523be241ecc1df40a0e1acfc734d4a6b7771ccc8759f5c1761fa6ca48a1d6ce1f11008059e2818be204f1096e8700f7e07acb95ddeaee0c89534a882c4611a099e00633e178b01b71a22ef724dc79506d0f32ea961549c38843');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x80b9a2adabe3b106f4ec0b');
INSERT INTO gateway_audit.records VALUES (-127675978481580, 'forwarded:1', '\x80b9a2adabe3b106f4ec0b');
INSERT INTO gateway_audit.records VALUES (-48805655821519, 'forwarded:1', '\x80b9a2adabe3b106f4ec0b');
INSERT INTO gateway_audit.records VALUES (-12247845375678, 'forwarded:1', '\x80b9a2adabe3b106f4ec0b');
INSERT INTO gateway_audit.records VALUES (1798308625881056, 'forwarded:1', '\x28b52ffd6501aa03c50900e2143a20406dd80190bb8ab686a57592800b165feec37e6919ae646889ad3d5986d2eb02573a492cfde9f873d342a5dc140c34049053f5361951eaaabeb7427670dbf23d4d2fd35663f3babad544cf251c205ca6726b9e82ed7b685639345f8bec32a5dd2f1aa2e3ab7f808900e64d6390b8a4242539e6944e387b7f2d9b5e292185c70a915f504022bfa0f0e58a0b2fa5d08dd36933af69c5919a312b7d715540148c06c38041107980803c1cff70e610d1e07840928dc93c9c502afb936cc82f2d1d7a5b9c9eed28f114f16ca266516ec1d75863e66cd9bd35a9749461636637643cedbd913d7a5e5d301a0000b300f7c28b02250b401d02f11d9c05dd09ee11b85c121823734301a843105fe676e8720f1eb95c352e19804ea29b13220b52043c134661261c0f76234ed4e55e84eb0daaed4146ddb202dc6fdb15');
INSERT INTO gateway_audit.records VALUES (-202197060905403, 'forwarded:1', '\xc0dfbcadabe3b1069cb113');
INSERT INTO gateway_audit.records VALUES (-200715859023475, 'forwarded:1', '\xc0dfbcadabe3b1069cb113');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xc0dfbcadabe3b1069cb113');
INSERT INTO gateway_audit.records VALUES (-111439369568670, 'forwarded:1', '\xc0dfbcadabe3b1069cb113');
INSERT INTO gateway_audit.records VALUES (-48805655821519, 'forwarded:1', '\xc0dfbcadabe3b1069cb113');
INSERT INTO gateway_audit.records VALUES (1798308626148966, 'forwarded:1', '\x28b52ffd65019206b50c00f2dc4b1d4013610764a10f453670a5039dd0cc334985dd2c2d23f7c71415e5f99a67c9295e2aeaee775c6deb9436f5462d6d51fb4d9b66530316bc4b3ebc2ddced4b0fd91a7ddb69aaad22b794482994ee6092e5be2b7a921f95bf850b225b576dea480df9bc19e72fe71e0dc944e3a890b078376030403028307d6699f1c851fc3bb4b76ed8ca5964eb14354f698c1597f44c539adc25c7a579ced9b997aa03c7473c0e081806740f9e34ab1c53baa393e6ccf9244b65a9b1d137e4eb7b73017404301fb5890d24478e6c964b620a62707cc423ade47cbcdc4b3256db966fd42e2163994bfd25f3c0782c2428705c6460403cfc059a8506c503048672a6eab242eaf6ab6c28a19a42f4b658937642b8d898894d4c0a1c0a30329cb4443b8fd8b9dcf4f162988c8c57517354cbd69b3fca282520e062206a1d3155c7c81707d99028165187c577a7fa598c11390a162943cd4349377a73ca841645ca33e6fda91016d3e330887235d1c88b1467cd13d421c00eae972b3b7677867a4a8996c59c00cdc60d66733cd811276adc93d03ca8e620a34e5b01e815d964');
INSERT INTO gateway_audit.records VALUES (-211991046560190, 'forwarded:1', '\xccb9ddadabe3b10690cd18');
INSERT INTO gateway_audit.records VALUES (-206357056649508, 'forwarded:1', '\xccb9ddadabe3b10690cd18');
INSERT INTO gateway_audit.records VALUES (-201107231972423, 'forwarded:1', '\xccb9ddadabe3b10690cd18');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xccb9ddadabe3b10690cd18');
INSERT INTO gateway_audit.records VALUES (-152151259515966, 'forwarded:1', '\xccb9ddadabe3b10690cd18');
INSERT INTO gateway_audit.records VALUES (-67432633370602, 'forwarded:1', '\xccb9ddadabe3b10690cd18');
INSERT INTO gateway_audit.records VALUES (-48805655821519, 'forwarded:1', '\xccb9ddadabe3b10690cd18');
INSERT INTO gateway_audit.records VALUES (1798308626419094, 'forwarded:1', '\x28b52ffd65016c06e50b00f25a451e500dd801f434129606344d243f8cc343ce7acfc866b832bdba54810834048a07d14ecb6c5d627e8b8f6e487fa583a54c2feb137d997a2bc25eeb63f10a973546929693bf33799bdaf25fc798ac43ec0a916773be5cdf7179e493a36f624cbdd85cd7b1cf42deab3fa59fe426642ba7227f665174fd4bac6ebb0bb9679d7152c83595f5f7ee303482010401b6b6624750cd20821af9a255e37919f72cbc339552da5146001501dd9bd53071871d763016bca3f31a14886161985e4a41e752a9b4a494419af54cb2103fa3f22f1a8b8302030a8888c6820282b87a9070505868642366721bcf5388b3cbffb2cc39aad4f959de974f7775ef5864d831fa10160baf76332d16cec45f8ab3bbac37eb38a63a6ae530972620e06220623dc0d7d4ef3898042cd421e2bbb338b02f49b0230e16a9c3c4f767d95df2e9787ec4bb4071d2bc3f4b777e1db1c11dd0c43159a40e894fb00e013eb89e5cd9b1bb3384534aa02ce60468666e308be3c18a3851e39e84e741b50e32ea86154d972298');
INSERT INTO gateway_audit.records VALUES (-205438399474772, 'forwarded:1', '\xacb6feadabe3b106e88719');
INSERT INTO gateway_audit.records VALUES (-176279001603894, 'forwarded:1', '\xacb6feadabe3b106e88719');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xacb6feadabe3b106e88719');
INSERT INTO gateway_audit.records VALUES (-147646752561663, 'forwarded:1', '\xacb6feadabe3b106e88719');
INSERT INTO gateway_audit.records VALUES (-107322753291789, 'forwarded:1', '\xacb6feadabe3b106e88719');
INSERT INTO gateway_audit.records VALUES (-48805655821519, 'forwarded:1', '\xacb6feadabe3b106e88719');
INSERT INTO gateway_audit.records VALUES (-29785496924004, 'forwarded:1', '\xacb6feadabe3b106e88719');
INSERT INTO gateway_audit.records VALUES (1798308626649623, 'forwarded:1', '\x28b52ffd6501ec04bd0a0052d73d1e500dd801f434129606344d24bab80f4d99b62119ae247bbfba5481083404877dd8a239f49836334d31da2fc249cb156d2d16365f96dca275fb9ee52f8620a28e85e5944a4b2d6b26a56c49c9b1f6038d81c020600c78a26db7eef177bcb447ee47ac6548b9d4b373b7f0de91d9a0400c8b8302f34c6d37c6678798f6b9523a5e9d5acbbc5b21b386fd0f5011d04db41a26eeb0c30e46b27bb41e2ff6712ea5fcd5a676bdb6561e3445909c17248bc622c1800222a2b1a08020ae1e241c14161ada88aadca6e829c4da55feb4cc1554a9f5d5bfdcba6a66ea4150c04ea00f8160e115b9838e0f5972a465287935bed61fdae24ecb6e4c200000b310dc6f476ec0025087407cef274e02e4fef608265c525100ea0091ec1358389c5070ef5fdf3aad1199c30c401942f3f8b6437a7b70bae50a6e75d780c47912225f5144001c66261c0f76234ed4e59e843b0faaed4146ddb202649e8890');
INSERT INTO gateway_audit.records VALUES (-253477659072609, 'forwarded:1', '\xaec89aaeabe3b106d6bc14');
INSERT INTO gateway_audit.records VALUES (-182203532312769, 'forwarded:1', '\xaec89aaeabe3b106d6bc14');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xaec89aaeabe3b106d6bc14');
INSERT INTO gateway_audit.records VALUES (-136706694256288, 'forwarded:1', '\xaec89aaeabe3b106d6bc14');
INSERT INTO gateway_audit.records VALUES (-120053397283838, 'forwarded:1', '\xaec89aaeabe3b106d6bc14');
INSERT INTO gateway_audit.records VALUES (-48805655821519, 'forwarded:1', '\xaec89aaeabe3b106d6bc14');
INSERT INTO gateway_audit.records VALUES (1798308626969493, 'forwarded:1', '\x28b52ffd65014306750c00d21c481c600de8e4d60dd00a0111ba0cd317f37f94914d7627f2d4837cd334016ac5c023257135f10a9673d3fc9c9df4d94dfd89a45687fcfc1ae553300dcd62c78e576bfb111e2db4bc484f8a50a949835dbb68a6957ce6ee58cd1d3ba93653a9229d1f4b264f970f73aa06a62693bde423b58e82f8a54ad8ce64e791ae4a89689237c78e89a1a7bea748d2f628b934153fd2816868fbff8f2407bc9657eed6fc90911cc779d1f7e1549a916e3189b18eef1c80890066455a88288318c4582b4583b116124641615fc6ede4dd3dad4927dd8354d024a5f5be772a168a82010209878745028271286a8060404858209b212e7fe3416691a9bd90bedad061742cdecb5988aa1a6a02a404b80cd4c88ab4cff142fd443b54be9cda19498d8b0e7fb37e70250000b34077c8e523e4cb33ec02ca4001a84320be83b310dc4f05a84320be83b3c0817d8b847d02070b407182e61dcee25b08d807297f2089772148a943105fe076e86f0f9eb75cd5adeeae90388584c862140198096e2c138ef7ba11e7e972afc19d07d5f620a36e5901b7a5ac37');
INSERT INTO gateway_audit.records VALUES (-276629939313848, 'forwarded:1', '\xaacec1aeabe3b106b28f1f');
INSERT INTO gateway_audit.records VALUES (-240156374178794, 'forwarded:1', '\xaacec1aeabe3b106b28f1f');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xaacec1aeabe3b106b28f1f');
INSERT INTO gateway_audit.records VALUES (-133054506916170, 'forwarded:1', '\xaacec1aeabe3b106b28f1f');
INSERT INTO gateway_audit.records VALUES (-48805655821519, 'forwarded:1', '\xaacec1aeabe3b106b28f1f');
INSERT INTO gateway_audit.records VALUES (-21503380723074, 'forwarded:1', '\xaacec1aeabe3b106b28f1f');
INSERT INTO gateway_audit.records VALUES (-9381223179495, 'forwarded:1', '\xaacec1aeabe3b106b28f1f');
INSERT INTO gateway_audit.records VALUES (1798308627183634, 'forwarded:1', '\x28b52ffd65017306bd0c00e2e04f19700b7090b1249ec9482fbbaf55001a5792dd64dbea5340b1847698a03a2fc63b1fa11cb3a4780a398eadd67869f643b56d23bbadf7e2b73cbf92268d7c0a3e8e53f2fc152b880b1b26dabcf0c2c44529e7c3647bec13877ce49815e4c993b613edaa64ef77ff15bcf1be1ec28d93493f3b2eafb03227d648bd5b917747663f7d740b9cc6cf491b4b7ca42aeb65ee158f5dcadadc665fc72c491cf4e287ca22670f544e64b51556780d1d7e8385f62c2f0ea1a229fd7c1c85ba6c9d4689cdbe4f34ad2e36a9cae37538ffa6938fe57634404400b3e2203c5482129458e3841a03c41f08bcfa9e22a5ed4d728f29263805f1670721a424093008402c34301814fc428d824342810103b219e2321958e6177986170ea9f153303ab68f2b2c3cea4ea80d500d7011a88dd52849525cc4a30967d8f214c83884f8a6a4af5d16011d00fc136621709e0a5087407c07672170de0a509c407cf0272442e03c15a038a1790f5c6721709e0a509ec0bcbfed50df1efc6e39aa5b325821d10b0991a5280230139b07bb1127ea724fc29d07d5f620a36e5901aedcfe5f');
INSERT INTO gateway_audit.records VALUES (-227254843324358, 'forwarded:1', '\xa4e0dbaeabe3b106baa914');
INSERT INTO gateway_audit.records VALUES (-223920583186741, 'forwarded:1', '\xa4e0dbaeabe3b106baa914');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xa4e0dbaeabe3b106baa914');
INSERT INTO gateway_audit.records VALUES (-50488873866709, 'forwarded:1', '\xa4e0dbaeabe3b106baa914');
INSERT INTO gateway_audit.records VALUES (-48805655821519, 'forwarded:1', '\xa4e0dbaeabe3b106baa914');
INSERT INTO gateway_audit.records VALUES (-22014878156333, 'forwarded:1', '\xa4e0dbaeabe3b106baa914');
INSERT INTO gateway_audit.records VALUES (-18007790202608, 'forwarded:1', '\xa4e0dbaeabe3b106baa914');
INSERT INTO gateway_audit.records VALUES (1798308627409533, 'forwarded:1', '\x28b52ffd450001d201fd0600924e291c8029e9d841fc06cd23b2a86db3794d826b4bf6927065ea639822400fdd5bee3c824003c629a7d93d78f4f8d23527fc72432f73af758e84c63bc04200b36615245cb1626511534b5ea2f0048561a2eefe7447d7a1a6cbf893e56bb27e7df1ac1749a19038480ec827ae0c1010c8214946cc5c3650a6fa4d2ee497651cfa3a383ddb9131e44ee52b8b063b039f8062e1957ab3a1e3bcb1d74a68bdd261d6b9b1fab6573b1612005cad59ac565342803a8160209cc045d0df1e3c6fb9aa5b325821d10b0991a5280230139b07bb1127ea724fc29d07d5f620a36e5901015dda87');
INSERT INTO gateway_audit.records VALUES (-185463816170293, 'forwarded:1', '\xfaa9f7aeabe3b10692b819');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xfaa9f7aeabe3b10692b819');
INSERT INTO gateway_audit.records VALUES (-48805655821519, 'forwarded:1', '\xfaa9f7aeabe3b10692b819');
INSERT INTO gateway_audit.records VALUES (-16516115066062, 'forwarded:1', '\xfaa9f7aeabe3b10692b819');
INSERT INTO gateway_audit.records VALUES (1798308627677114, 'ownership:1', '\x28b52ffd6501c305f50a0052d6391c7049d8011c81fe8265a80d97f4e7bd238079492e239b4c0af1ffeee1b84b32138b2eabbaaa9e28192754b4a2eeca05c291384847b263d1d47d44dc64879baf909a295456cbefb99e0f2574d48644133bad18dbdcd69699dd36bd31e6781bf7204748704020229ab917f46b6c3288ffbd96d32b0b6ae5ae298393da4107b010d0bd5a888423468c30ea35613d2f88c59571dbb29d6d8bdfb11ad0e1c0906590380c4773cc9ef28d68515fe048054742e19ce93eaeeb66ea143ff5e968a137ae121b7aca3ba7fb6669258c855dd137b05878b5696dd2671ffe546ed8f5fa5afda9f5c7d833a3012f20f0020827280730eb78ca6395403b16a3d8a019ce98cbe54183275087c577671d8f78bc6590774bf4ca0f216d1eba5c0e0d606d1889a8c3e29b64872271f045b93ae43843e1c0730093c7d202397a754c780b33afe77a5693e9ca471c5c10c3384f99b8168544054724c48ca986838c3a680538aefc1d');
INSERT INTO gateway_audit.records VALUES (-266967459414828, 'ownership:1', '\xf4fe97afabe3b106f6c811');
INSERT INTO gateway_audit.records VALUES (-220607757013567, 'ownership:1', '\xf4fe97afabe3b106f6c811');
INSERT INTO gateway_audit.records VALUES (-209061292069863, 'ownership:1', '\xf4fe97afabe3b106f6c811');
INSERT INTO gateway_audit.records VALUES (-186038623572071, 'ownership:1', '\xf4fe97afabe3b106f6c811');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xf4fe97afabe3b106f6c811');
INSERT INTO gateway_audit.records VALUES (-141717021060216, 'ownership:1', '\xf4fe97afabe3b106f6c811');
INSERT INTO gateway_audit.records VALUES (-91156871844743, 'ownership:1', '\xf4fe97afabe3b106f6c811');
INSERT INTO gateway_audit.records VALUES (-79822924194902, 'ownership:1', '\xf4fe97afabe3b106f6c811');
INSERT INTO gateway_audit.records VALUES (1798308627842080, 'ownership:1', '\x28b52ffd65012705150a00d293341c704b6107804464a16db91edf4de2e7ea53e86eb29be52888ff778f0568379cef1477cdd7bc31a931b739861e13714058282030481c7a93345f920a1f2d9d876a8df94a47b53e792934f689efdde37095ac65a631a239e94a236b5486f7ab2f695996af3e62707d011e02dc592b81e1860d1b8dace352718dd5ba91ddd2491beb5d2be2182820b2128a85c93fff45d5b57493b328a1380b74b05034fc15f727cac44afd92af845eeb247385dae86f22adbcdc693d1a05ec04fc06180bafd81cbd9592a86655ac7c652a5afcc7b5c7f7773c2b20d0e206f20e60606a879b9b4a8616d65d2fb80493a1970b830dab84c87441957212df39b5916540a8e1d9fccd1ca700230ce82967cdab508726e8e00de05481072700dbfe219cdfba11d4ef55f3f1562e66b99f00d1d295b01cc86a6471152d44957b123a0faa799051e7ad13f9f547');
INSERT INTO gateway_audit.records VALUES (-243021026790927, 'ownership:1', '\xc090acafabe3b106ce850d');
INSERT INTO gateway_audit.records VALUES (-227562411856131, 'ownership:1', '\xc090acafabe3b106ce850d');
INSERT INTO gateway_audit.records VALUES (-186038623572071, 'ownership:1', '\xc090acafabe3b106ce850d');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xc090acafabe3b106ce850d');
INSERT INTO gateway_audit.records VALUES (-145666605469504, 'ownership:1', '\xc090acafabe3b106ce850d');
INSERT INTO gateway_audit.records VALUES (-127619203558808, 'ownership:1', '\xc090acafabe3b106ce850d');
INSERT INTO gateway_audit.records VALUES (-66048529402576, 'ownership:1', '\xc090acafabe3b106ce850d');
INSERT INTO gateway_audit.records VALUES (1798308628224153, 'ownership:1', '\x28b52ffd65014303d509009292341f606bd201b06e1b57fc75d5b592d4b64e800a0299242d0957329dd3080312e748d92064deeb3ed6ee337c9b163b4d6bfdad66479319b9175396dd4e9edf7254afc7cc4a8e7bfdd29f87071081306b5682c31933661699db58ee252264bca86c877b13a1636c79c6224988026160342cfc83c01d07480032808ccdde6d26968542e254c3f15016539aea2a8bbd636a08068341c1a2f1788487e3c12f61f64e6d4bca517ba5f7ac252957bf4a3a4abd8d77eed01946859d824f40b1f04af3d34127595e41acfd84eb9266f9fd95a34ea7c601250000b3c078c0430d0500c3308817007e2dc8b336202dc0d05ab880829413342f86e8d00b71f01482ab12621c0981c3821800c60d0c1740105e059e08205cfd5709e464aeff0ea05eba2a5e0e6a975960c2896c20d78d0a51977b12ee3ca8b6071975cb0a11ef9d8f');
INSERT INTO gateway_audit.records VALUES (-272806937143981, 'ownership:1', '\xb2e2daafabe3b106c4f403');
INSERT INTO gateway_audit.records VALUES (-186038623572071, 'ownership:1', '\xb2e2daafabe3b106c4f403');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xb2e2daafabe3b106c4f403');
INSERT INTO gateway_audit.records VALUES (-150527886899156, 'ownership:1', '\xb2e2daafabe3b106c4f403');
INSERT INTO gateway_audit.records VALUES (-66048529402576, 'ownership:1', '\xb2e2daafabe3b106c4f403');
INSERT INTO gateway_audit.records VALUES (1798308628550262, 'ownership:1', '\x28b52ffd4500012f015d0700824d291f6069ea109dc06f7d0c87d0df3437591114000e9b08a9d925c60a0d40a0e1788706c3bc161114f4e4c9c3506f3aaaadccb45b192dcec4cd76d349f7eedfbdb1308861241a8b5f069a6260008c40b7aab23d1c22e148a8501657f65cea7a2cfb7b65322418050408c5f2078bb2d034616ebdab33c1a6bae1fbb6e89e2b3ef36deab5d2a4cd491d46482ac21ab01022c5a5dedbb39d55b230a96d98ca17dd250fdfb77be928170030c4c15508ae4c887125048e0b62001857305c10417815784280e0044014104fe6f99f81e9a52be2e580769905269ac8066adda8f074b9d7e0ce836a7b9051b7ac675cfc47');
INSERT INTO gateway_audit.records VALUES (-187202220154967, 'ownership:1', '\xecc982b0abe3b10600');
INSERT INTO gateway_audit.records VALUES (-186038623572071, 'ownership:1', '\xecc982b0abe3b10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xecc982b0abe3b10600');
INSERT INTO gateway_audit.records VALUES (-66048529402576, 'ownership:1', '\xecc982b0abe3b10600');
INSERT INTO gateway_audit.records VALUES (1798308628619334, 'unchanged:1', '\x28b52ffd4500010e01e5060082cc26206049db00108d32abb14e24546dc566de0d415c61265166a3f95d8a0008581027870680dd9477a0f083078f42fb73c53f132694c2f4d44569f158560a3e5440c17ca35bc3ac2621c0f8551abd40308e53160669cad287c1a021185828bd1ac3b4026659605fbb8c3331ae63caec92c6f23a417e4d21c934e17f53bf49cf22041eb14f2474e8971285ddd9aaeb7dba761d63e7a9b47d6b17b9150b15000fc4c113084e1b100309080efb3500040c84b21800f8f52a7ccd6b95e8b2e91cbc97d6698d1eaccbd1d59573ae1b15a22ef724dc79506d0f32ea961596fcc3d0');
INSERT INTO gateway_audit.records VALUES (-221784309105504, 'unchanged:1', '\x8c818bb0abe3b10600');
INSERT INTO gateway_audit.records VALUES (-186038623572071, 'unchanged:1', '\x8c818bb0abe3b10600');
INSERT INTO gateway_audit.records VALUES (-185618876399092, 'unchanged:1', '\x8c818bb0abe3b10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\x8c818bb0abe3b10600');
INSERT INTO gateway_audit.records VALUES (1798308628699961, 'ownership:1', '\x28b52ffd4500011401150600828b211d80276c00cca8fca51bed39bbbf8feb8872534a272142b6041403334503850480dda7111c981c39a2e872b2c556bdf917bf57f6e88dad59180389a25801e25098c9b95fc5db7954c2e0a0503ad6e14020dca51a538c0e6dce4c6675daba3a439b945a4b1dff4af14f160d67c33ae06868bb2ee308ecb12a06d95a5c33feb4bc1a333addb909130015c4c11f08ae1688710a0407ff1a00c6a9c105f6cbab80cbf9ce97b724985eba225e0e68d780e2ba2824ea7244c29d31d5f620a36e59011f47d38a');
INSERT INTO gateway_audit.records VALUES (-268188419444879, 'ownership:1', '\xf2ec94b0abe3b10600');
INSERT INTO gateway_audit.records VALUES (-183728115642881, 'ownership:1', '\xf2ec94b0abe3b10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xf2ec94b0abe3b10600');
INSERT INTO gateway_audit.records VALUES (-144098759842729, 'ownership:1', '\xf2ec94b0abe3b10600');
INSERT INTO gateway_audit.records VALUES (1798308629185402, 'unchanged:1', '\x28b52ffd450001c500d50500f20a211c7009d8011c2d29e2d11e995cca74aabae0595a0a578e174affac2902000d01e7acdac1028e1b374c16d67148b61328e46bc01590a72ea251a20b1208620887a512ead49f9ea83be5282d37580706565ea58ddc6fecfb205b3fb57f3fbb42dce4166635c7ab38388bc3e2a0c0a625dab6bf234f7d522a5344c9be5d4dcd1fc35ec2ac251100c67b70e0e58a772d9021ee2e757e4907b9270c82c1122fa42a251e68d7d8de0e415c172d445dee49b8f3a0da1e64d42d2b36dfc751');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xf48dd0b0abe3b10600');
INSERT INTO gateway_audit.records VALUES (-122289256443336, 'unchanged:1', '\xf48dd0b0abe3b10600');
INSERT INTO gateway_audit.records VALUES (-101966670411913, 'unchanged:1', '\xf48dd0b0abe3b10600');
INSERT INTO gateway_audit.records VALUES (-44970856401056, 'unchanged:1', '\xf48dd0b0abe3b10600');
INSERT INTO gateway_audit.records VALUES (1798308629137682, 'ownership:1', '\x28b52ffd65014303c50a0052153a1f6069da01a013f88c1fa378d91b35b12228001cb664b7d94d67054c01b0e044bf694e31f9fef08fffd0fc9f846915fffcfab3d80863512cd6f2fb9c56e12ba54d519e18af5b539475764757279f57d5edc354e57c3ff1d264ab8c0cbbd73897b2c33b9cb802b070b8f39a41029a33673a1bcf9c4cece6c3ecc97eeadfebade6d44a1c12e5400e46a281b01602a42838028e81c36c1cb1d7a00e0b83da816249b908d7d93b19713f2d1a8894a065211685c2ddf6398ac9251aee22c3c6b5c5e92c7194d25aa9997973f7cc277288380a705aa2f151aafdde09e199e2832c155f6b75670a75aabf07270000b3c078c0c51ab80b4465102fb020e3b8823c6b0372c510060319ab850b7820bd1762e604e283213ae4421c1c85e08a84183742e0a82006807103c3050f845781270008d7fe55023999e7bf03a697ae889703da65009875229bcd75a342d4e59e843b0faaed4146ddb202e5e54e35');
INSERT INTO gateway_audit.records VALUES (-268188419444879, 'ownership:1', '\xa4a4cab0abe3b10686ad08');
INSERT INTO gateway_audit.records VALUES (-244200939198997, 'ownership:1', '\xa4a4cab0abe3b10686ad08');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xa4a4cab0abe3b10686ad08');
INSERT INTO gateway_audit.records VALUES (-144098759842729, 'ownership:1', '\xa4a4cab0abe3b10686ad08');
INSERT INTO gateway_audit.records VALUES (-132396149141578, 'ownership:1', '\xa4a4cab0abe3b10686ad08');
INSERT INTO gateway_audit.records VALUES (-44970856401056, 'ownership:1', '\xa4a4cab0abe3b10686ad08');
INSERT INTO gateway_audit.records VALUES (-16579438308259, 'ownership:1', '\xa4a4cab0abe3b10686ad08');
INSERT INTO gateway_audit.records VALUES (1798308629296063, 'unchanged:1', '\x28b52ffd4500012a01750600e2cb221c80076d00ccd6f6fc86582e35910817d1ec4d49992dd1064331b0a846850400664523383829a490bd2f13bcff321551f7940bc1668b222ad97fd190040e06c20a8e850e8f32e29746797ece1606eb38186b1903eb40e81fe636a8a61ceb346dca68b4a4d0cd58849dcae4997f8f982bca0b7e809edd4db9f506752ad5c7522ac6f208b4e5d4f6de3b4c2215002bc4c14b08ae8410033f081c11c400c0cf0f46b040bce25fc8721460d337c6e83babdeba807ae9aa7839a85d234aeba290a7cb1106d7c354db838cba65058f26309d');
INSERT INTO gateway_audit.records VALUES (-186038623572071, 'unchanged:1', '\xfeceddb0abe3b10600');
INSERT INTO gateway_audit.records VALUES (-176785675634730, 'unchanged:1', '\xfeceddb0abe3b10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xfeceddb0abe3b10600');
INSERT INTO gateway_audit.records VALUES (-141717021060216, 'unchanged:1', '\xfeceddb0abe3b10600');
INSERT INTO gateway_audit.records VALUES (1798308629571580, 'forwarded:1', '\x28b52ffd4500017e02fd08007292311c7049d80124313ee730e88426613d6355e7bfe965641bbf38fceff544c40a624648293874da5f4c37cbdd2ea3eb5514b38e7729be83fa1c3926a59834e5f3e7bc3b886cb9b1975e6621b2969af5bf2f000b865dcd325028aa051e22fa3f1ae1d2562d0d2b48410a734670d076c738f6ab9eda4c5dd6240bf569692ad23f0c30a03ffa1c0ec40f1c096d85383824129f70eb5de754265d5ed82bbd67a174acde9cf4927849296778a5e03388196b027a75568a9ab4f10c2362b51f97aac932e753395a3a5f381e0081a9b8ab86cc77760587d42546e7551206a20744d700ca09cd63de0e95f7401d04205eae80b79ff0ca2143dc60ea78940e42506c6c93306a3d21b73f192dc7577fb4895163f793445d8e48b833a6da1e64d42d2b462a5744');
INSERT INTO gateway_audit.records VALUES (-186038623572071, 'forwarded:1', '\xf89fffb0abe3b106ac8303');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xf89fffb0abe3b106ac8303');
INSERT INTO gateway_audit.records VALUES (-7357273636023, 'forwarded:1', '\xf89fffb0abe3b106ac8303');
INSERT INTO gateway_audit.records VALUES (-6742569304706, 'forwarded:1', '\xf89fffb0abe3b106ac8303');
INSERT INTO gateway_audit.records VALUES (1798308629846429, 'forwarded:1', '\x28b52ffd4500011102050700b2cc231b80076c009bc6aa8f968bda5c4acb6f679e42929a442e42fbc4c50b45711cab6e8353e48982ee5d53bffa3b885c4a5dc60e331baabe21665b5199eaca002404eceaade0e079e3c97b5770153fe0b871c324120c9c5534511410109e5dc457be63a830b2d5e8a656426b938ecae242ca729ac1391c0e8b029a9668daead2f18b7db695c9b612b9b11662cb18620e571a0058aea997ab86ccf72a141db3138334911b1e4825ae0c52ea10c417b81dfeed812f0890b75cd56dbfbb9543869c1d8d8046c9604618159890f3988c21d68d0a4d977b08ee3ca8b6071975cb0a1128e7a8');
INSERT INTO gateway_audit.records VALUES (-186038623572071, 'forwarded:1', '\xbae6a0b1abe3b10690a60b');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xbae6a0b1abe3b10690a60b');
INSERT INTO gateway_audit.records VALUES (-63267487171058, 'forwarded:1', '\xbae6a0b1abe3b10690a60b');
INSERT INTO gateway_audit.records VALUES (-37074409315642, 'forwarded:1', '\xbae6a0b1abe3b10690a60b');
INSERT INTO gateway_audit.records VALUES (1798308629930410, 'unchanged:1', '\x28b52ffd4500011202550800a290311f6067dc005318e8bf7e475484b66427082100f17c2e2dd79658968d004e70224d0fb47e6170f10b36be93c00047a70b88dff41fe4e3f4a1bb92b7a52c4ff69f7ba996ea7c6f2a0f669eff9a2af70348309c632a118a458a14b5c49a0ce47f6014dfa0d30b3cf8033a86c28388ff63f049d2f8300206622c8cd38f606898c293e825b1aa080c08ef6ffc0ffd056fdbb9c78ab176bec52f957f2a5d4936bf25ea2d859b636d932e234e882ee27680a54c9b8c9ddf6defdaa76463cae53a53e94971aabaaee51f150080a95daeb9480aac6dcb860f824b71f85ba826342f703bf4b707cf5b6ecc6ecdd24ae0a94a140f22c666ec30565726b96e5488badc9370e741b53dc8a85b568b47a9ac');
INSERT INTO gateway_audit.records VALUES (-186038623572071, 'unchanged:1', '\xd486abb1abe3b106a0b802');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xd486abb1abe3b106a0b802');
INSERT INTO gateway_audit.records VALUES (-91156871844743, 'unchanged:1', '\xd486abb1abe3b106a0b802');
INSERT INTO gateway_audit.records VALUES (-76203355360141, 'unchanged:1', '\xd486abb1abe3b106a0b802');
INSERT INTO gateway_audit.records VALUES (-5988518815457, 'unchanged:1', '\xd486abb1abe3b106a0b802');
INSERT INTO gateway_audit.records VALUES (1798308629975579, 'unchanged:1', '\x28b52ffd4500016a00250500a2091e1b80b16d60df6fd61616b2d64949dd3233d09b429b9b529e2103c17a8201a23bed1902d2a041c39a9d8cea4196822fd6d627bf244a41289ff80310da217038906f88cb089d5ca879b9cb2e39f73e39de6ae6feefeaa056ad4819a50566d139487a9a9716663baccd1ae335e775cb7e4fbdab7b56c6de30020d006b7bf0b2e52a6cc7812d0ea9950128d295de9509e0952bd77d2051972312ee8ca9b6071975cb0ae3cb1b88');
INSERT INTO gateway_audit.records VALUES (-268188419444879, 'unchanged:1', '\xb6c8b0b1abe3b10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xb6c8b0b1abe3b10600');
INSERT INTO gateway_audit.records VALUES (-144098759842729, 'unchanged:1', '\xb6c8b0b1abe3b10600');
INSERT INTO gateway_audit.records VALUES (-11911840399101, 'unchanged:1', '\xb6c8b0b1abe3b10600');
INSERT INTO gateway_audit.records VALUES (1798308630016693, 'ownership:1', '\x28b52ffd4500011701550600f24b231d80276c00cca8fca57523ae23fbfbb88e287766266512c716d0046c210d850400664d2b38387272b2e510c95ef69ac4ffa87ce4de2bfee478b75918028902ed803812c2d435d6e2615e8b4f181c8e2248871a3810087fae3178e7e5ec3291dd5e9ad2743b8c52522a992c45b1bb4917c3cfc017a0c5ca991a8ce8bd0e1b545b78d8789d34d4bbec742eb3da01130018c4c12508ae1c88710d04c7ff1a00e4b1a105f9eb55f5c51bfa7aa03779a55eba2a5e0e6ad7d8e2ba6821ea724fc29d07d5f620a36e5901805e912f');
INSERT INTO gateway_audit.records VALUES (-268188419444879, 'ownership:1', '\xeacab5b1abe3b10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xeacab5b1abe3b10600');
INSERT INTO gateway_audit.records VALUES (-94960632262735, 'ownership:1', '\xeacab5b1abe3b10600');
INSERT INTO gateway_audit.records VALUES (-7367428568114, 'ownership:1', '\xeacab5b1abe3b10600');
INSERT INTO gateway_audit.records VALUES (1798308644261344, 'ownership:1', '\x28b52ffd65011303a5070082ce271c80076d00cc969ea8233ad7b6f7308d0cfe1492e444c896806260532fea2387f9d4c4e26329120bf2a6a3d014f2daedde8e7733c5cf6049808400d5bc151c981c3972f09c13dff8e4d57fea15dd93b7cf0bc48041a1d8c138147aa94ac4955b3468d23a18c4b1080e03e1eec798627468f39fccc7b795ea0c69526a2da5876aac26bfe16c500b241ada729da214687519b576e6d688fdadf0094bbb8bcc6e1d0000b3c0784240a001fc99175b3890008c0c830a524e20be0aa24313c4c11b08ae128871080487fe1a00c6a9c105f42b51c0af7c67be5b62452f5d092f07b26b64715db41075b917e17a836a7b9051b7acd3c0e692');
INSERT INTO gateway_audit.records VALUES (-268188419444879, 'ownership:1', '\xc0b780bfabe3b1069ad604');
INSERT INTO gateway_audit.records VALUES (-211158059350089, 'ownership:1', '\xc0b780bfabe3b1069ad604');
INSERT INTO gateway_audit.records VALUES (-179336292235991, 'ownership:1', '\xc0b780bfabe3b1069ad604');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xc0b780bfabe3b1069ad604');
INSERT INTO gateway_audit.records VALUES (-112697673808333, 'ownership:1', '\xc0b780bfabe3b1069ad604');
INSERT INTO gateway_audit.segments VALUES ('forwarded:1', 1798308625343227, 1798308629846429, 11608);
INSERT INTO gateway_audit.segments VALUES ('unchanged:1', 1798308628619334, 1798308629975579, 4051);
INSERT INTO gateway_audit.segments VALUES ('ownership:1', 1798308627533183, 1798308644261344, 8248);
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-26 18:00:00+00', '9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', 3, 0, 1, 0, 0, 0, 'user', '32e6d646-62ad-40a1-af48-c66ea3b7c21a');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-26 18:00:00+00', '9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', 1, 1, 0, 0, 0, 0, 'user', '02cadc29-5abc-4365-b867-a88411b438e8');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-26 18:00:00+00', '9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', 2, 0, 0, 0, 0, 0, 'address', '127.0.0.1');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-26 18:00:00+00', '9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', 3, 1, 1, 11, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-26 18:00:00+00', '5627e350-0eff-40e6-a8df-7fd91d4c6949', 1, 0, 0, 1, 1, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-26 18:00:00+00', 'ceeccb8a-0c6e-4171-b441-120a13557400', 0, 0, 0, 1, 0, 0, 'key', 'deploy');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-26 18:00:00+00', 'ceeccb8a-0c6e-4171-b441-120a13557400', 0, 0, 0, 5, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-26 00:00:00+00', '9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', 9, 2, 2, 11, 0, 0, 0, 1, 0, 0, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-26 00:00:00+00', '5627e350-0eff-40e6-a8df-7fd91d4c6949', 1, 0, 0, 1, 1, 0, 0, 0, 0, 0, 1, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-26 00:00:00+00', 'ceeccb8a-0c6e-4171-b441-120a13557400', 0, 0, 0, 6, 0, 0, 0, 0, 0, 0, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-26 18:00:00+00', '9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', 9, 2, 2, 11, 0, 0, 0, 1, 0, 0, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-26 18:00:00+00', '5627e350-0eff-40e6-a8df-7fd91d4c6949', 1, 0, 0, 1, 1, 0, 0, 0, 0, 0, 1, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-26 18:00:00+00', 'ceeccb8a-0c6e-4171-b441-120a13557400', 0, 0, 0, 6, 0, 0, 0, 0, 0, 0, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', 9, 2, 2, 11, 0, 0, 0, 1, 0, 0, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '5627e350-0eff-40e6-a8df-7fd91d4c6949', 1, 0, 0, 1, 1, 0, 0, 0, 0, 0, 1, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', 'ceeccb8a-0c6e-4171-b441-120a13557400', 0, 0, 0, 6, 0, 0, 0, 0, 0, 0, 0, 0);
INSERT INTO gateway_audit.usage_periods VALUES ('month', '2026-12-01 00:00:00+00', 10, 2, 2, 18, 1, 720, 8);
INSERT INTO gateway_audit.usage_periods VALUES ('day', '2026-12-26 00:00:00+00', 10, 2, 2, 18, 1, 720, 8);
INSERT INTO gateway_audit.usage_periods VALUES ('hour', '2026-12-26 18:00:00+00', 10, 2, 2, 18, 1, 2435, 8);
INSERT INTO gateway_audit.usage_writers VALUES ('LYTICT4JK5HDWW2JVPP7R2G5OF', 1, '2026-12-26 18:10:22.828483+00');
INSERT INTO gateway_audit.usage_writers VALUES ('P3UEE4WPILWLVYEHVCIY5NYL4K', 7, '2026-12-26 18:10:44.721003+00');
INSERT INTO gateway_locks.additions VALUES ('days', 1, '2026-12-26 18:10:21.14015+00');
INSERT INTO gateway_locks.additions VALUES ('lines', 1, '2026-12-26 18:10:21.14015+00');
INSERT INTO gateway_locks.days VALUES ('9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', 'f81cfbdd-64b0-d662-c57b-456319914678', '2026-12-26 00:00:00+00', 3);
INSERT INTO gateway_locks.days VALUES ('9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', '5ecfb8e6-90e9-d564-da60-af3e4908b697', '2026-12-26 00:00:00+00', 1);
INSERT INTO gateway_locks.days VALUES ('9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2026-12-26 00:00:00+00', 3);
INSERT INTO gateway_locks.days VALUES ('9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2026-12-26 00:00:00+00', 2);
INSERT INTO gateway_locks.leases VALUES ('9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', 'KKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKK', '82fdef4e-a7d4-4a8d-9454-f36b1f691828', 1798308627495225, '2026-12-26 19:10:27.495+00', '2026-12-26 18:10:27.495+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', 'migration', '0fc1aa8d-c64e-4c05-bcd8-1d89c9ad986e', 1798308627609082, '2027-03-26 18:10:27.609+00', '2026-12-26 18:10:27.609+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', 'nightly.done', '9eb7d352-1582-4641-901c-91a03b419d40', 1798308628541607, '2026-12-27 06:10:28.541+00', '2026-12-26 18:10:28.539+00', 'cron-3 pid 4711 (started 2026-12-26T18:10:28.199Z)', false);
INSERT INTO gateway_locks.leases VALUES ('5627e350-0eff-40e6-a8df-7fd91d4c6949', 'report:7', 'bc0b3616-8160-4a27-b7c7-6c52bf5c5508', 1798308629109067, '2026-12-26 18:20:29.109+00', '2026-12-26 18:10:29.109+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('ceeccb8a-0c6e-4171-b441-120a13557400', 'cleanup', 'b4144177-8087-4794-9b7a-c95bbd895916', 1798308630003457, '2026-12-26 19:10:30.003+00', '2026-12-26 18:10:30.003+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', 'report:7', 'a43e5506-e99f-4697-a2a1-8b9163928843', 1798308627644655, '2026-12-26 18:20:27.644+00', '2026-12-26 18:10:27.644+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.lines VALUES ('9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', 'report:7', '\x01000001800169ee427a2b38c79f4000000000033665636133326331623930303561613900427a2b38d13d700043198e356f39096c800169ee00006331383537656535613432383263373500427a2b38d169d00043198e356f646eb8800169ee00006465383063316637366639613066656600427a2b38d196700043198e356f8ffb44800169ee0000', '2026-12-26 18:12:43.471+00');
INSERT INTO gateway_locks.migrations VALUES (1, '2026-12-26 18:10:21.14015+00');
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff0000', 1798308654599821, 0, '2026-12-26 18:10:53.613515+00', '2026-12-26 18:10:00+00', 18, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('ceeccb8a-0c6e-4171-b441-120a13557400', 1798308644184671, 1, '2026-12-26 18:10:56.587844+00', '2026-12-26 18:10:00+00', 6, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('9f5b4c7e-1cfd-4bef-b95b-a09649b88a1b', 1798308628541607, 4, '2026-12-26 18:10:56.652136+00', '2026-12-26 18:10:00+00', 14, 0, '2026-12-26 18:10:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('5627e350-0eff-40e6-a8df-7fd91d4c6949', 1798308629109067, 1, '2026-12-26 18:10:28.149576+00', '2026-12-26 18:10:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_registry.changes VALUES (1, 'bf1bd5b3-e1d6-42b4-9a03-f22c1a8a081a', '2026-12-26 18:10:25.13+00', '565b755f-6ce2-4c7d-a375-ff34a41d5555', 'signup-1', '5b0ecf22-5ab0-45e2-97c8-b3ddf808dbfb', '', '{"name":"acme","requests_per_month":1000,"suspended":false,"used_up_status":402}');
INSERT INTO gateway_registry.changes VALUES (2, 'cb8f7ae2-427e-408f-90e1-7a19c9b8cf76', '2026-12-26 18:10:25.368+00', 'c75493f4-0017-4b90-b0d7-e4e879a1b4a5', 'signup-1', '5b0ecf22-5ab0-45e2-97c8-b3ddf808dbfb', 'key_b15181da5c6c73b1', '{"sha256":"b15181da5c6c73b13f7486e7ee05e53d4a37755e4ac440c257e78a14ba74c43d","label":"server","last_four":"SPyI","role":"service_role","permissions":["orders","locks.manage"]}');
INSERT INTO gateway_registry.changes VALUES (3, 'e9a14c4d-f9ac-495f-aab6-e3754765e318', '2026-12-26 18:10:25.475+00', '446dd7a7-a8c6-4d26-8e03-c331e18d82d0', 'signup-1', '5b0ecf22-5ab0-45e2-97c8-b3ddf808dbfb', 'key_e4a6e7f74b2f2591', '{"sha256":"e4a6e7f74b2f25914a0e922d95fc050f477531c73ee05e3d4bec9262a189b9eb","label":"website","last_four":"hFgu","role":"anon"}');
INSERT INTO gateway_registry.changes VALUES (4, '3ffd963e-2075-4fe5-bb41-a71dbc4fb7fa', '2026-12-26 18:10:25.615+00', '57b55141-4541-4b4e-95e9-c624e2794d44', 'signup-1', '5b0ecf22-5ab0-45e2-97c8-b3ddf808dbfb', 'key_813daccf9286fe69', '{"sha256":"813daccf9286fe6938bf0b9636fcb344f5339a45e8f435605151ac0fee8bde4c","label":"leaked","last_four":"Qpay","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (5, 'f5c52090-81d7-4913-8226-23bc524705b3', '2026-12-26 18:10:25.679+00', '309f8eae-a9be-4b2a-b888-82d7cdc59bb8', 'signup-1', '5b0ecf22-5ab0-45e2-97c8-b3ddf808dbfb', 'key_813daccf9286fe69', '{"sha256":"813daccf9286fe6938bf0b9636fcb344f5339a45e8f435605151ac0fee8bde4c","label":"leaked","last_four":"Qpay","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (6, 'a85aad22-4018-4374-a032-8b03870bd72a', '2026-12-26 18:10:25.766+00', 'eede3b33-36e1-4c41-a6fb-310f2316b930', 'signup-1', '5b0ecf22-5ab0-45e2-97c8-b3ddf808dbfb', 'key_2bdd3fc64e81ce90', '{"sha256":"2bdd3fc64e81ce9031c807734b065f847b777fa2e0bb73d66e06fe45ffc4101e","label":"rotated","last_four":"OtIA","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (7, '2f43e26c-559c-4678-9041-eb4b6014c114', '2026-12-26 18:10:25.866+00', 'db68939f-4415-4be4-9637-ad9be55654a3', 'signup-1', '5b0ecf22-5ab0-45e2-97c8-b3ddf808dbfb', 'key_2bdd3fc64e81ce90', '{"sha256":"2bdd3fc64e81ce9031c807734b065f847b777fa2e0bb73d66e06fe45ffc4101e","label":"rotated","last_four":"OtIA","role":"service_role","expires_at":"2112-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (8, '8767f7b2-9c63-4f0a-9825-7f7628bca5a6', '2026-12-26 18:10:25.918+00', 'a846e5ef-fc1d-43f8-a821-3d695df2911e', 'signup-1', '5b0ecf22-5ab0-45e2-97c8-b3ddf808dbfb', 'key_44f98d8d0624f1db', '{"sha256":"44f98d8d0624f1db54be256c1b657463828e0bf7f984d1e7acff9b64c2eed81d","last_four":"3FpS","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (9, 'aa362a95-d740-462f-9f3b-b9d449db368c', '2026-12-26 18:10:25.976+00', 'f279efda-e458-4f3b-b68d-0526add2b1dc', 'signup-1', '5b0ecf22-5ab0-45e2-97c8-b3ddf808dbfb', 'key_44f98d8d0624f1db', '{"sha256":"44f98d8d0624f1db54be256c1b657463828e0bf7f984d1e7acff9b64c2eed81d","last_four":"3FpS","role":"service_role","expires_at":"2020-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (10, 'b91bc805-a8b1-4212-ab2a-545ca746a027', '2026-12-26 18:10:26.029+00', '22d238c8-52bd-436f-a763-85d707a00e14', 'signup-1', '5b0ecf22-5ab0-45e2-97c8-b3ddf808dbfb', 'deploy-1', '{"revoked":true,"signed":true}');
INSERT INTO gateway_registry.changes VALUES (11, 'd94c0452-13b8-40f4-9e7c-9789ac0d8f89', '2026-12-26 18:10:26.079+00', 'e063e8d5-e681-4ad4-9cd7-a13837e2c6db', 'signup-1', '5b0ecf22-5ab0-45e2-97c8-b3ddf808dbfb', '', '{"name":"acme","requests_per_minute":600,"requests_per_month":1000,"suspended":false,"used_up_status":402}');
INSERT INTO gateway_registry.changes VALUES (12, 'c7b434d5-80d3-48b7-8655-623bbea53392', '2026-12-26 18:10:26.122+00', '0bacca2b-da47-4240-9ea9-8104fd998370', 'signup-1', 'b7527b7e-437b-45ec-936f-9f1de999a420', '', '{"name":"unpaid","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (13, 'b171fcc8-c506-40a9-8aaf-5e16d1c6a1a4', '2026-12-26 18:10:26.179+00', '977d905d-f2ad-4680-8847-9b7f47926f46', 'signup-1', 'b7527b7e-437b-45ec-936f-9f1de999a420', 'key_9d3626c565948206', '{"sha256":"9d3626c56594820618de8eb6f7005c6bc947938af82e1f84d817c985d2657b08","last_four":"Pwoe","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (14, '379f2e05-cfd7-47d8-9e6c-b9b853fc4b5e', '2026-12-26 18:10:26.241+00', 'e75d04ff-c112-4aac-a128-026ae8e3ec05', 'signup-1', 'b7527b7e-437b-45ec-936f-9f1de999a420', '', '{"name":"unpaid","suspended":"fully"}');
INSERT INTO gateway_registry.changes VALUES (15, '2f71cde1-9b17-46d7-b245-0b72e94b9bd8', '2026-12-26 18:10:26.278+00', 'b57545ae-3ac1-4aae-8861-036b81e5944b', 'signup-1', '643b89db-1672-4b0d-81c7-a50c38beafb3', '', '{"name":"late","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (16, '65a5e38a-372a-4e75-869c-1dd948f2ab94', '2026-12-26 18:10:26.332+00', '9bdc7b3e-103d-4ccd-bb96-c8af48b7476f', 'signup-1', '643b89db-1672-4b0d-81c7-a50c38beafb3', 'key_7ab2f1f56af0a32d', '{"sha256":"7ab2f1f56af0a32d7f25b18a9916a7f0431166df16c84ce20b30637b4b81a18f","last_four":"feJq","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (17, 'f4427bb1-e636-4902-857c-e51f82db79c4', '2026-12-26 18:10:26.373+00', '82e58a50-be4b-4150-92df-b83ca2b261a0', 'signup-1', '643b89db-1672-4b0d-81c7-a50c38beafb3', '', '{"name":"late","suspended":"partly"}');
INSERT INTO gateway_registry.changes VALUES (18, '89d18990-b7ea-4650-bc56-3d8fb7ef9b74', '2026-12-26 18:10:26.437+00', 'cc975f87-5e1b-4b28-9fe0-4e9f0e171ed1', 'signup-1', '62a91626-c2d3-484b-8435-1baaa79d8257', '', '{"name":"gone","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (19, '0fb9e489-0bf5-4a7a-bfb1-754897f28739', '2026-12-26 18:10:26.512+00', 'bb8205ce-09bc-48f8-9dff-7b5f2210170c', 'signup-1', '62a91626-c2d3-484b-8435-1baaa79d8257', 'key_658ec6ca1c52f3b7', '{"sha256":"658ec6ca1c52f3b7a123e1932b37bcb3891ee50024d8e0cf40e946a4337e9f29","last_four":"XvGK","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (20, 'f455cdbd-43ba-4a51-9303-95e7c070f5cb', '2026-12-26 18:10:26.562+00', 'a5538394-74e0-47eb-9fe0-872b03129b9d', 'signup-1', '62a91626-c2d3-484b-8435-1baaa79d8257', '', '{"name":"gone","removed":true,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (21, '621356b5-52f0-4202-a1ff-fcd3361508ee', '2026-12-26 18:10:26.562+00', 'a5538394-74e0-47eb-9fe0-872b03129b9d', 'signup-1', '62a91626-c2d3-484b-8435-1baaa79d8257', 'key_658ec6ca1c52f3b7', '{"sha256":"658ec6ca1c52f3b7a123e1932b37bcb3891ee50024d8e0cf40e946a4337e9f29","last_four":"XvGK","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (22, '7f74f7b7-9412-4980-aa94-c52b4d9eb652', '2026-12-26 18:10:26.618+00', '0d64f074-6780-4303-ada2-2946e6cab75d', 'signup-1', '5abc7a25-5e49-4f76-b5e7-c3335f2be1c2', '', '{"name":"Café","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (23, '5eebd2fb-00ce-467b-ba50-4353f4871c95', '2026-12-26 18:10:26.677+00', '8db7ecbd-1826-48ba-b1c9-f245c641bffa', 'signup-1', '5abc7a25-5e49-4f76-b5e7-c3335f2be1c2', 'key_7b01a96030694234', '{"sha256":"7b01a96030694234845d43e30f3f2cb2adb19eb5cb08dfe1e4a820daee659462","last_four":"yMlw","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (24, 'a6120d20-9c5a-4823-ba63-a013b02ae40e', '2026-12-26 18:10:26.745+00', 'ff383148-5473-48a9-bdac-1b3dd04843b2', 'signup-1', '05dccca7-e44d-4c81-a985-372504637b6e', '', '{"name":"Café","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (25, '4697f091-a8c0-4c91-8bbc-7da094212bd8', '2026-12-26 18:10:26.804+00', '2fec0560-6113-4cf2-8ba4-661c449d165d', 'signup-1', '05dccca7-e44d-4c81-a985-372504637b6e', 'key_3dae1f1cec52c69c', '{"sha256":"3dae1f1cec52c69c3469026e8cda04496db6be823d20bc5442b1383ff2a8c5e8","last_four":"ItuB","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (26, '359f6fd1-54bb-4095-978a-df29956faec1', '2026-12-26 18:10:26.873+00', 'ed87635e-7db3-4661-8a66-b833e68333e3', 'signup-1', '1a4e5e61-010c-4787-96f4-3ba6a1bf2f29', '', '{"suspended":false}');
INSERT INTO gateway_registry.migrations VALUES (1, '2026-12-26 18:10:24.517588+00');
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
