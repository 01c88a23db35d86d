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
INSERT INTO gateway_audit.additions VALUES ('history', 1, '2026-12-29 16:06:20.933816+00');
INSERT INTO gateway_audit.additions VALUES ('history', 2, '2026-12-29 16:06:20.933816+00');
INSERT INTO gateway_audit.additions VALUES ('lists', 1, '2026-12-29 16:06:20.933816+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 1, '2026-12-29 16:06:20.933816+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 2, '2026-12-29 16:06:20.933816+00');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'store', 'origin', '{"began":"2026-12-29T16:06:21.164437323Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '6c4e2001-3856-4522-ba1f-2a462c9109e2', 'leaked', '{"role":"service_role","permissions":["*"],"revoked":true,"first_used":"2026-12-29T16:06:22.793Z","last_used":"2026-12-29T16:06:22.793Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '8a69ec86-5c3b-49c4-8132-e334105b18f0', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-29T16:06:22.795Z","last_used":"2026-12-29T16:06:23.404Z"}');
INSERT INTO gateway_audit.lists VALUES ('admitted', 'all', 'credentials', '[{"project_id":"6c4e2001-3856-4522-ba1f-2a462c9109e2","hash":"2042726808756201314","used":1798560380,"public":true},{"project_id":"dbe030ee-723c-4d2a-8171-31b6b7e8302b","hash":"3241967832054133139","used":1798560380},{"project_id":"8a69ec86-5c3b-49c4-8132-e334105b18f0","hash":"12413284419804581242","used":1798560380},{"project_id":"f39b5e8c-aae5-4bbe-a777-3b0acb1736ce","hash":"16575292505749658254","used":1798560380},{"project_id":"6c4e2001-3856-4522-ba1f-2a462c9109e2","hash":"18261275823100021266","used":1798560380}]');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'gateway', 'N5SATQFQ4HLBIVEC3SBBORO6SM', '{"gateway":"vm-25546","reported":"2026-12-29T16:06:50.893122002Z","written":"2026-12-29T16:06:50.892637174Z"}');
INSERT INTO gateway_audit.lists VALUES ('gateways', 'all', 'UJEZTNR2LG5YVWYEMIS4DVU62A', '{"name":"vm-25546","version":"0.11.0-dev.g789f0bc","policy_version":"e4e0fbdad29f","warnings":[],"problem_count":0,"failing_instances":[],"failing_issuers":[],"problems":[],"secret_fingerprints":["f5403708"],"registry_change":15,"started_at":"2026-12-29T16:06:21.167Z","reported_at":"2026-12-29T16:06:53.17Z","uptime_seconds":32,"silent":false,"has_usage_heartbeat":true}');
INSERT INTO gateway_audit.lists VALUES ('registry_receipts', 'all', 'receipts', '{"receipts":[{"number":15,"stamp":"39d12047-5f00-4f39-8dc5-49a03699e3bd","time":"2026-12-29T16:06:22.114Z"}]}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '6c4e2001-3856-4522-ba1f-2a462c9109e2', 'nightly', '{"first_attempt":"2026-12-29T16:06:22.386Z","overdue_seconds":129600,"overdue_set":"2026-12-29T16:06:22.411Z","last_success":{"worker":"cron-3 pid 4711","started_at":"2026-12-29T16:06:22.386Z","ended_at":"2026-12-29T16:06:22.411Z","duration_seconds":0.025},"period_seconds":43200,"start":{"started_at":"2026-12-29T16:06:22.386Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', 'f39b5e8c-aae5-4bbe-a777-3b0acb1736ce', 'backup', '{"first_attempt":"2026-12-29T16:06:22.454Z","overdue_seconds":129600,"overdue_set":"2026-12-29T16:06:22.463Z","last_failure":{"worker":"cron-3 pid 4711","started_at":"2026-12-29T16:06:22.454Z","ended_at":"2026-12-29T16:06:22.463Z","reason":"exit code 1","duration_seconds":0.009},"start":{"started_at":"2026-12-29T16:06:22.454Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', 'f39b5e8c-aae5-4bbe-a777-3b0acb1736ce', 'cleanup', '{"first_attempt":"2026-12-29T16:06:22.494Z","overdue_seconds":307200,"overdue_set":"2026-12-29T16:06:22.494Z","start":{"started_at":"2026-12-29T16:06:22.494Z","worker":"cron-3 pid 4711","owner":"4d922552ce8af9b8","expires_at":"2026-12-29T17:06:22.494Z"}}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'd2c76f04-5388-4e74-9983-aebc93ba3244', 'signup-1', '{"role":"service_role","permissions":["registry.manage"],"first_used":"2026-12-29T16:06:21.576Z","last_used":"2026-12-29T16:06:22.233Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '6c4e2001-3856-4522-ba1f-2a462c9109e2', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-29T16:06:22.307Z","last_used":"2026-12-29T16:06:22.724Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'dbe030ee-723c-4d2a-8171-31b6b7e8302b', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-29T16:06:22.344Z","last_used":"2026-12-29T16:06:22.758Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'f39b5e8c-aae5-4bbe-a777-3b0acb1736ce', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-29T16:06:22.447Z","last_used":"2026-12-29T16:06:22.783Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '6c4e2001-3856-4522-ba1f-2a462c9109e2', 'website', '{"role":"anon","first_used":"2026-12-29T16:06:22.508Z","last_used":"2026-12-29T16:06:22.642Z"}');
INSERT INTO gateway_audit.migrations VALUES (1, '2026-12-29 16:06:20.933816+00');
INSERT INTO gateway_audit.notes VALUES ('inherited', '32');
INSERT INTO gateway_audit.notes VALUES ('gateway:VYOHSWC6II6T4GJXGNEUZDPAHW', '48 1798560422142921 1798560444391530 vm-25546');
INSERT INTO gateway_audit.records VALUES (1798560381886126, 'forwarded:1', '\x28b52ffd6501320b450f00a2645c1d4013e874511347dde10921d0bc9f2c4b4a5436d94df67e8dbfd9de1322b88c6c7154485824d4eada6acc7768c9fdcd942aefa532415ac8a4529ec8cd2a761f9278a724737da8d5f0351f10300cd8db61a69bf6b94b0edf4da5444dedaf96b73995fc72d371e74370fdfc58cd2d19a39f92f2d7223295a069a9192b4f8dd027735c04cf4a794b123313be763a0e1c29e261c060806050d0c9a88fcc5d10214e9284b5cef42b716af9295b568e39e68fb808dfe6619ba73a3adae93c576ab5bd14ad56eb762142ff874aafdd6a26e7359e54d3661033d659f1d20469f529a810939afc7424118323453c16126cfb6e9d9374f6ec29087d9731f3a58db4aedf549e757505e80860ddc59ad838c410431af512e9bfef92c73c499aad0eee57b2486b319d42e46ed6f9c0783428705c6460403ca48b2b0b0d8a07080c55cc62f28f49a5d2ff4b3b69b9e7965ac27d10ed6efa712f7228c026c0c7f05878c5a6244aed27ed60e9a2526993d6fd5ef9a13457382d202063204a1e616ac735a6b0408122c5b9792015ba17668c12068a93f840d272ea4cf3402aea6e4d72b029245a1429cecd43a9c4539c9a07d2a05387c4272432e8adf3d3331c91c38c145fe2eb1bf17a1f9c6eaee0d65d03ea7912365f4984e43033381eec1127eadc93f07950ed838cba6305f574032a');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xdcfada8afff1b106aafa19');
INSERT INTO gateway_audit.records VALUES (-168481176717047, 'forwarded:1', '\xdcfada8afff1b106aafa19');
INSERT INTO gateway_audit.records VALUES (-168425495171797, 'forwarded:1', '\xdcfada8afff1b106aafa19');
INSERT INTO gateway_audit.records VALUES (-164184586791939, 'forwarded:1', '\xdcfada8afff1b106aafa19');
INSERT INTO gateway_audit.records VALUES (-161323938366852, 'forwarded:1', '\xdcfada8afff1b106aafa19');
INSERT INTO gateway_audit.records VALUES (-142675030843498, 'forwarded:1', '\xdcfada8afff1b106aafa19');
INSERT INTO gateway_audit.records VALUES (-107551638501953, 'forwarded:1', '\xdcfada8afff1b106aafa19');
INSERT INTO gateway_audit.records VALUES (-38617429177445, 'forwarded:1', '\xdcfada8afff1b106aafa19');
INSERT INTO gateway_audit.records VALUES (-16803142460518, 'forwarded:1', '\xdcfada8afff1b106aafa19');
INSERT INTO gateway_audit.records VALUES (-838421609906, 'forwarded:1', '\xdcfada8afff1b106aafa19');
INSERT INTO gateway_audit.records VALUES (1798560382138193, 'forwarded:1', '\x28b52ffd6501ed07450d00a29e4e1e504f6107a06250c2c3da4d9260cef21b6063e3650a239bd20644541109309e4d500d081c0309467d79f9901d5d2146a9ff5817734ccf5afb74cad2aec35ba47884b1b827e2f591549914e1eb51af56f8dd8c496be728cdf394e694cc22f17c75ce6a55eeef76996e8fbe56ca2e3be4cd6d369dcb164f572d280ffdfa65fd7e4cd9ac6dfa6529a9e2eb24e711c46b381a078d82d6d37247121bd719f74464538bdeaed1da3a462d9df795ddcd12d4878572602820f01abc44bed3ac26d5e639a6e6182b9ad6fa74314dbc7d1e012e02784b497ba84072e44867314d785113af3f5f7932597274cc9dd7349964af1e73a1673c180b091612138f06062581164101c1d0f0d84d3daf8e5e1d53e36edb6acd182db6b7b85126edd3e4738229c027c0e8f0b444e346e9cd23ff2c698bf218e6af5d9f343c2875e9132a20106320e20d31cb0d09810479b8b52275587c28d50ef44b8255ca13f3502a84fbf58803058a73f340aadd01720417960a237588792895416e9ddf9de1881c5ea03837afafceeb39389d5cc171770d88ce9320f94a22348799cdf160893851732fc2bc41b5071975d60aa4ea9cda');
INSERT INTO gateway_audit.records VALUES (-276120220828859, 'forwarded:1', '\xa2ddf98afff1b106b4cd16');
INSERT INTO gateway_audit.records VALUES (-242287258184481, 'forwarded:1', '\xa2ddf98afff1b106b4cd16');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xa2ddf98afff1b106b4cd16');
INSERT INTO gateway_audit.records VALUES (-115233480196501, 'forwarded:1', '\xa2ddf98afff1b106b4cd16');
INSERT INTO gateway_audit.records VALUES (-52915165143165, 'forwarded:1', '\xa2ddf98afff1b106b4cd16');
INSERT INTO gateway_audit.records VALUES (-47017467662895, 'forwarded:1', '\xa2ddf98afff1b106b4cd16');
INSERT INTO gateway_audit.records VALUES (-30286530483944, 'forwarded:1', '\xa2ddf98afff1b106b4cd16');
INSERT INTO gateway_audit.records VALUES (-838421609906, 'forwarded:1', '\xa2ddf98afff1b106b4cd16');
INSERT INTO gateway_audit.records VALUES (1798560382302714, 'forwarded:1', '\x28b52ffd6501a504ed090032173c1d7049d800308a880633740d9b88503cab0aab2525898b6cd9e1fdef6b89d7062b4a1894019398c98b78ca1efa639fbe3a5fae74f4f563a9946877fae9aa61072a252da2eea3cbeeba0ed2afcca732d3abcb67d5cc6e72c7d9c66c1ed8a9f27b5429e585d0b1959b368f99ee1b481810c1a1b7a0314e69d5ca5c76a53caf3c64ea0eb3d9e2c1c88fc628177dafe5042bffa3169d971a632a2541c748016808d0675e152c10c30c33f638d9b8c581012161a148200452070a0609c5e23f2c07b6395029e4eefaa2173366dd92aeb9735c26ab27c61d420da144a0af8e942a32cd24cb795e9c988baf2fbb34658e2447c31900025357136209018a139a87c0256902e7a9007508e283e04a25814b2c2a406d42f3aeb6f3547b70a7e57469c9b145f42321321745586662f36037e2445dee49b8f3a0da1e64d42d2b293854e6');
INSERT INTO gateway_audit.records VALUES (-253821901833252, 'forwarded:1', '\xf4e78d8bfff1b106e4d812');
INSERT INTO gateway_audit.records VALUES (-212804883721848, 'forwarded:1', '\xf4e78d8bfff1b106e4d812');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xf4e78d8bfff1b106e4d812');
INSERT INTO gateway_audit.records VALUES (-45933660758570, 'forwarded:1', '\xf4e78d8bfff1b106e4d812');
INSERT INTO gateway_audit.records VALUES (-24805676061666, 'forwarded:1', '\xf4e78d8bfff1b106e4d812');
INSERT INTO gateway_audit.records VALUES (-838421609906, 'forwarded:1', '\xf4e78d8bfff1b106e4d812');
INSERT INTO gateway_audit.records VALUES (1798560382358965, 'ownership:1', '\x28b52ffd6501db072d0d00029d471a700be89c681e63aba26413c2f72a70fe92ec263b497cefffdd436b5ba459a9b69596ded04dc5df93bd7706b9c27e264b0cc9d89ac699a482c7f45f584fccea7962a61f7306a3e9402536a5e9b4278dfda32f9235c8ba67b1a86888ad3e4545453da4beb317ddf019c1905058f84436d726a2ae7163c9638c8adfa0ce4fb23a4f8318e3ef47d78a3ebec522662fbe5a66e63364f3c578946ac751608080687d69a7ac87381a2177e48d4d7e9d54be0e0d5296f81a8007814dd52384062baaa882affb0a35c6ed2ebcc65a6de7da36e30c30060b0148090a89f2c7ac9ca7ff876cdf40e20f120a0ef75ee6e536c7d1b141e84e93561bc9aaeeb36cef7926171677882dc41a811f9dd1923b53069756625435088d92493f08537eaab1b30137201003082120076d68d6f14270a416093369354800c9f4ce9c9a07921a19d40cce859f0d4d7bc6bc5c1e1a5c8132dc3c90f4c8a086848bf0341f98da8c79a938e08bb5c1255091376452dd84f4888ae4dea186188a018f01a83c562d909357c780b730f3648e046882ae7cc8c145338cf32913d7a390a8e488843563aafd20a38e5901d23a13a6');
INSERT INTO gateway_audit.records VALUES (-261826808961555, 'ownership:1', '\xead6948bfff1b106a8d205');
INSERT INTO gateway_audit.records VALUES (-245404488212542, 'ownership:1', '\xead6948bfff1b106a8d205');
INSERT INTO gateway_audit.records VALUES (-219232206577968, 'ownership:1', '\xead6948bfff1b106a8d205');
INSERT INTO gateway_audit.records VALUES (-215274474155888, 'ownership:1', '\xead6948bfff1b106a8d205');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xead6948bfff1b106a8d205');
INSERT INTO gateway_audit.records VALUES (-156011096327987, 'ownership:1', '\xead6948bfff1b106a8d205');
INSERT INTO gateway_audit.records VALUES (-151933382060979, 'ownership:1', '\xead6948bfff1b106a8d205');
INSERT INTO gateway_audit.records VALUES (-103530058867536, 'ownership:1', '\xead6948bfff1b106a8d205');
INSERT INTO gateway_audit.records VALUES (-70657682926832, 'ownership:1', '\xead6948bfff1b106a8d205');
INSERT INTO gateway_audit.records VALUES (-59406710345327, 'ownership:1', '\xead6948bfff1b106a8d205');
INSERT INTO gateway_audit.records VALUES (-27885967070146, 'ownership:1', '\xead6948bfff1b106a8d205');
INSERT INTO gateway_audit.records VALUES (1798560382374055, 'unchanged:1', '\x28b52ffd450001d8004d060012cc241e7009da01b652a9462d0c4485dddee99d7e8867e55ab25b3c904d7fae2002000d45f249ff4182a18fa20828560d03ed50b8628a298c88b630fa13a8fe95f8a41f75ef580f5e907048434096ba8193ce9e6ae3aad1e95fc8b1de60210b094d9ee7b4e9d28eef58a3aba944b67f93e69327736eee664144ac41ec0920343c5b47867ac263f05943beb676a4a6ed6f29ef91b50311004d647e780fdebb9ceaae1532c4cda5ce2be920f584413058e18554a3c403d935b2b82e5a88badc9370e741b53dc8a85b56fa6b6441');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xcec2968bfff1b10600');
INSERT INTO gateway_audit.records VALUES (-103530058867536, 'unchanged:1', '\xcec2968bfff1b10600');
INSERT INTO gateway_audit.records VALUES (-82905547841829, 'unchanged:1', '\xcec2968bfff1b10600');
INSERT INTO gateway_audit.records VALUES (-56339074503099, 'unchanged:1', '\xcec2968bfff1b10600');
INSERT INTO gateway_audit.records VALUES (1798560382501458, 'ownership:1', '\x28b52ffd65019f09ad0f00b220531c600d708c08c0f1514f4de0d7a715447f75ae247b3b9b1de885da69aacd7b9495dd92d8585a9a4f2786df2ff3ae116430cff0ed6cd56ae3b7a3859665c8bb0fad1ba4f252e456ccc92b6d3ef8ba180826b9be2a5534c9b767754b26c56742dc91ceaf53d95bebed2a479bb1612226eeb9c3967826fe79f30d110a6ecebb96b5e3a64ea1dd35f4e720e51b43ce9fa74bb2b75974714db1b9a3ea25a16773081b4142b89d1c71bb902d776c625e1d751a090b8105f2c8bf7bc4c3626001c18878788782d348c02b555a8607311146120f4142109b300da9ab0ca9769ab501542c14338f1624eca8a38e3dd3c30cf78e95cb71294dee55355b0c40101a020a31341c3c59c72a6ca4d6d339a160401c18203038bc824363e2becbda4fd11c25660edd25922617b2aa7b74cd65d452b81c77035a036a047d74468a6ebe91b3be8951593bc49648febac479ecf93e4320f0e204cc0c6d6896e31db179b022837acc6e080b46084def72d22a628712f10b74ca49f340d2460e0c259b1213a18f8ec801e5c214fc605c300566bef80b898e4779a8320059501a7ab99060942414c7053ce99df9342f48dac842036af55806e50f0b6c1995760cb0a5d2c38b0fc39dafe0833f00a70c1ebcc0d8fa8d98c6a972c17daf121774389ffe49400dba2a2607b51b5b5c8316a2827b12721e54fb20a32e5b01bb3990e2');
INSERT INTO gateway_audit.records VALUES (-279175872871785, 'ownership:1', '\xa489a68bfff1b106e8ff0c');
INSERT INTO gateway_audit.records VALUES (-237019305697490, 'ownership:1', '\xa489a68bfff1b106e8ff0c');
INSERT INTO gateway_audit.records VALUES (-210614280017524, 'ownership:1', '\xa489a68bfff1b106e8ff0c');
INSERT INTO gateway_audit.records VALUES (-207019880892283, 'ownership:1', '\xa489a68bfff1b106e8ff0c');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xa489a68bfff1b106e8ff0c');
INSERT INTO gateway_audit.records VALUES (-134071466636499, 'ownership:1', '\xa489a68bfff1b106e8ff0c');
INSERT INTO gateway_audit.records VALUES (-107807761167474, 'ownership:1', '\xa489a68bfff1b106e8ff0c');
INSERT INTO gateway_audit.records VALUES (-87600566555008, 'ownership:1', '\xa489a68bfff1b106e8ff0c');
INSERT INTO gateway_audit.records VALUES (-70657682926832, 'ownership:1', '\xa489a68bfff1b106e8ff0c');
INSERT INTO gateway_audit.records VALUES (-54809072896632, 'ownership:1', '\xa489a68bfff1b106e8ff0c');
INSERT INTO gateway_audit.records VALUES (-30515865462961, 'ownership:1', '\xa489a68bfff1b106e8ff0c');
INSERT INTO gateway_audit.records VALUES (1798560382434366, 'unchanged:1', '\x28b52ffd4500010d01e50600b20c2720504bdb0030311a7f5aa238dc445a14a8a8aa6a14da94dc39c71b0f9c99745803000f01acbb79090c3768d0a0547493583181e7f2c78bfd6ba683bca991e2d70105a7632cb634b52c08183f5263192818e712a51d2c51967140580a080c92a5586beca0290dc91adf47b2aa3ce46a7199abc79bce1d31991e8c36fb9c6a32118c087ea2f3f2c76fe438bd9c90efe159a86365bdb3d38712a2666b0314000dc4c10f084e0988c103045bfd8ec86280ac2590f7f50a7ccd4b95e8b2e91cba97d6658d1eabcb51d59573ad1b159e2ef71adc79506d0f32ea9615e11f03bf');
INSERT INTO gateway_audit.records VALUES (-179774374721819, 'unchanged:1', '\xfcf09d8bfff1b10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xfcf09d8bfff1b10600');
INSERT INTO gateway_audit.records VALUES (-88533959731020, 'unchanged:1', '\xfcf09d8bfff1b10600');
INSERT INTO gateway_audit.records VALUES (-70657682926832, 'unchanged:1', '\xfcf09d8bfff1b10600');
INSERT INTO gateway_audit.records VALUES (1798560382633998, 'forwarded:1', '\x28b52ffd6501a9044d0a0032d43921508bda189d44046110ec3dd9b6d702597689426dc94dc94d4964806a9099441006bf87519e4df4b8defed9ab96616ccb30f118273ff6dd4b0bffb4bd17a4943f4f6b9e55e5f6467cd485122bb36abcf665b9a5688fd7ab634ad1629e018850e0c1cdc524d2d842539010d866b44f12930648639020c84c0848e0e18572381a88c841430d24f78390a2903c18bdcc7a0f874d3ecf2831158584a141d88f943c78f024cd056b28054804a218432359d883b2c7fca5bd4aafa55a4e95f79a1d5d222adbd5b9fe9e8e7c549546a513e1f534af775be7fac6e8d52544bf65e15e339aae29a6a9d55a2100452e24e2e4e254d0b031a02441246bbed077703ed00832a00ca17970be1d3eaf8171cb48173358724fac4100c6e50a71fb29ae1c32e41269c41e11f7957891e3ac1e13521813310993119c6e475ef733445dee49b8f3a0da1e64d42d2b7810a7a0');
INSERT INTO gateway_audit.records VALUES (-258522823300868, 'forwarded:1', '\x9ca0b68bfff1b106ee8b08');
INSERT INTO gateway_audit.records VALUES (-258346996561471, 'forwarded:1', '\x9ca0b68bfff1b106ee8b08');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x9ca0b68bfff1b106ee8b08');
INSERT INTO gateway_audit.records VALUES (-70657682926832, 'forwarded:1', '\x9ca0b68bfff1b106ee8b08');
INSERT INTO gateway_audit.records VALUES (-11825385365744, 'forwarded:1', '\x9ca0b68bfff1b106ee8b08');
INSERT INTO gateway_audit.records VALUES (1798560382794167, 'forwarded:1', '\x28b52ffd6501dd12fd1d0052fc9c21408d6cd0925bfb456d15ea7c2ea59de94a73beb989283333430602bd37159d108879d072de374820be595058c462e21b1694074365d1785f99bc736c5191202c8d2522a1b06f281e8d84a1f2c0220f89de37b087b0f2aeb52b399396434f5731be6a866913a3b34bc8acb9a66aa9509a87960b9dccd44c69751543bbe9f1eb6d872c6943f5ce889a599816b3dcf64b9a89ea3ea9b1501c1ceb6cbef34dd91c436d31a5c4f05b63ec670c9dfa6e6b99e4ed9cd4d5774aedd45c6ab8962f6caf8cfb4cc2e45fbe967abc6fdcee72f65a55edba65bf5ffc49a12633dc67c666ce6036861cb3122be6e407edaaa59a995ac63ddbb7ad11adb4b02dc6d8cb394c5f6fb9f2f583525bb5934249d7267eeedbbdd68c4bc88c2f6c9b18d9f2c757458a1eefd13dcac08884a13231f96f98a5b1441864b20ca8f2a3ba8e6e2683d2fc6b244dd1aa4fcd5b2e664a854c1fa35b4df88f167d7be9e9bed0a66ce64f5d4b4ae1e2c550a1c7e88f182a6d97ff4d6d1ed4ddab8b35fdf36aeb6d8e15b997616b0c633fd3c81a4b6eeb9ae8ac753dab1bf2608c27624e69e56bef9db9a75aa27e37d44d8c093587a90f255f4c1ecea31890e6c1ed3a998d85e2e050cfa3d98cb2b1502a8f45beb6d17c4323499a2857556fbb56aef9af434625858b29a3bf56f87ca5323b808a051dc4c9909030df3c0a1602ec0e57120b8987c8c3604190a910b040a7190c027950480e16d8c032c19ea3f98983e2681e02616e590616e76e4507883ce8a093d45b1da4bbefbfc21a65c62fb0494412615f7950da47e82f94cba93353649235546d466fb59808e9b373a5525995fda8361c353c1396a2263a777f73961e2fc3b4546133c5e88a1c3294db1eda7f20a0420800d2ba0170870c24120e8034d128f45db48e46605a44a4209d607b1202eacbac82912270e6a37907e62cf1d43a4627ac2e820b361470e68ce6b1a21bfc5d34748f829726c0529949ffb74d50ea134070fa9c39d33c7c4614a8cda17132125977ac5d1475978332a479620e3aa0a435cc4165512e1494510ea0dc83e6cd13f351e2ce319e83f2e21cca3a1f567c5ce1cd0011c6ce46c287eacc3a864e4e1407eae90529db7102d3d77c46f3787b83585d001108e83e03d932958ebd136a5500742f48154e1922be36d51747c836a6d6b05f23810a02c4241528ce9bb7bce7db57c74b0468b3f6e927fb72c8c9b96d04fb894b79f01228d7640ab0a20141c7098c0901f89f7e8993e641381d266360d91c5edac89c31f37f1d3c0faeeae877f772c8c4b5ab632c0e928b1ba16c98b11a298c319cde91d73f4354b927a1f3a09a071975c60a9a8cf874');
INSERT INTO gateway_audit.records VALUES (-280250018891757, 'forwarded:1', '\xeee6c98bfff1b106faff0f');
INSERT INTO gateway_audit.records VALUES (-236700850681771, 'forwarded:1', '\xeee6c98bfff1b106faff0f');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xeee6c98bfff1b106faff0f');
INSERT INTO gateway_audit.records VALUES (-167704980509393, 'forwarded:1', '\xeee6c98bfff1b106faff0f');
INSERT INTO gateway_audit.records VALUES (-134424946107573, 'forwarded:1', '\xeee6c98bfff1b106faff0f');
INSERT INTO gateway_audit.records VALUES (-131906479635845, 'forwarded:1', '\xeee6c98bfff1b106faff0f');
INSERT INTO gateway_audit.records VALUES (-118144461069225, 'forwarded:1', '\xeee6c98bfff1b106faff0f');
INSERT INTO gateway_audit.records VALUES (-107807761167474, 'forwarded:1', '\xeee6c98bfff1b106faff0f');
INSERT INTO gateway_audit.records VALUES (-103530058867536, 'forwarded:1', '\xeee6c98bfff1b106faff0f');
INSERT INTO gateway_audit.records VALUES (-92614832137495, 'forwarded:1', '\xeee6c98bfff1b106faff0f');
INSERT INTO gateway_audit.records VALUES (-85597920065273, 'forwarded:1', '\xeee6c98bfff1b106faff0f');
INSERT INTO gateway_audit.records VALUES (-70657682926832, 'forwarded:1', '\xeee6c98bfff1b106faff0f');
INSERT INTO gateway_audit.records VALUES (-28918728306077, 'forwarded:1', '\xeee6c98bfff1b106faff0f');
INSERT INTO gateway_audit.records VALUES (-28450070081618, 'forwarded:1', '\xeee6c98bfff1b106faff0f');
INSERT INTO gateway_audit.records VALUES (-11385063227081, 'forwarded:1', '\xeee6c98bfff1b106faff0f');
INSERT INTO gateway_audit.records VALUES (1798560383403341, 'forwarded:1', '\x28b52ffd450001b5029d080062102f1d6069e8a08b68e9810a2ad3adddb4075b84f526657253628b5597848961db25dd9ca2abcbcd35987b88762014fca6d335b9185fa8bb37556b84aa0e4265c7e8ec17bf9f357b04b040b4b0963f241e02235006b2780c92c8814a3088e170d1f4440e858073f7a222e1778b495f4d4de468204c3a32494b962c67f550c09e72c773066fa19003afab53d918876bf49119625c8635fa33875cfd5994a98d4ed94d9ec935002daea23bb4d61b77d5cdd1db52e89e313eb7864a5b5bed701d00bd1722065fa7029c81ec2abea45901d4243064f77675be060eba8c9131233af76c1b84bd5cce2417dde4ca21434e924610127171891783975568428a6722ae6432825c372a445dee49b8f3a0da1e64d42d2bb632059a');
INSERT INTO gateway_audit.records VALUES (-181665360385927, 'forwarded:1', '\x9a95948cfff1b106aa4e');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x9a95948cfff1b106aa4e');
INSERT INTO gateway_audit.records VALUES (-148728530740146, 'forwarded:1', '\x9a95948cfff1b106aa4e');
INSERT INTO gateway_audit.records VALUES (-68858978688540, 'forwarded:1', '\x9a95948cfff1b106aa4e');
INSERT INTO gateway_audit.records VALUES (1798560384567861, 'forwarded:1', '\x28b52ffd450001f100e5060052cc251e6069db009b8059b69eea79e0a2d982048023dadcdc94949c3414150c7239000b46b1153f40d116c780613049538c320686423186a48febaaca1c2007ef73f61004f48aecaadbcb226108c172e83c9c9e58292626a2d5a5258a026baca0250999785d27b599d92deb5f1fa96ff171ceff60c98dffde46ded9c8ab3c95ab40da5b3def85608c0ebffa3946bb8e59a2ef51e7b147e4f9cc1600fe6be0cf8b31f68a11b27b960fc2b22ec7a68bf8746593219829ed411559e54471f90853d684d99adb3e1346259311e4ba5121ea724fc29d07d5f620a36e5901f502936b');
INSERT INTO gateway_audit.records VALUES (-181665360385927, 'forwarded:1', '\xeaa8a28dfff1b10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xeaa8a28dfff1b10600');
INSERT INTO gateway_audit.records VALUES (-19964721076449, 'forwarded:1', '\xeaa8a28dfff1b10600');
INSERT INTO gateway_audit.records VALUES (1798560402776812, 'ownership:1', '\x28b52ffd65011203b5070072ce271a8007eccc169fd69b71454434cc22233fd94d761383a118d8d40ba8e356dd0c3f77cf949c74e4624a334b5d4a5a868feb34f9932e000901acbb580507376cd868fcbf81dace97dd686abcfecd79d75a38030685ac035198d2267175d5b82168131d8853208282404086b3af186225abbb49a152b4161152c6d196cf74bc6f88dd03d5c066e013782cbce282c5d24972722c4fe7ebf5b5881353674f42f9271d000d102681f184804003f8332fb670200118190614a486007f1544e725888333109c261083110836fd35028c53830be897570197f29def6e4910bd7425bc1cc8ae91c575d142d4e59e843b0faaed4146ddb202a7eaaac6');
INSERT INTO gateway_audit.records VALUES (-233312296816196, 'ownership:1', '\xd88bd19efff1b106c825');
INSERT INTO gateway_audit.records VALUES (-230913355340606, 'ownership:1', '\xd88bd19efff1b106c825');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xd88bd19efff1b106c825');
INSERT INTO gateway_audit.records VALUES (-107807761167474, 'ownership:1', '\xd88bd19efff1b106c825');
INSERT INTO gateway_audit.records VALUES (-7583468683343, 'ownership:1', '\xd88bd19efff1b106c825');
INSERT INTO gateway_audit.segments VALUES ('unchanged:1', 1798560382374055, 1798560382434366, 1575);
INSERT INTO gateway_audit.segments VALUES ('forwarded:1', 1798560381673497, 1798560384567861, 9760);
INSERT INTO gateway_audit.segments VALUES ('ownership:1', 1798560382312737, 1798560402776812, 4655);
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-29 16:00:00+00', 'dbe030ee-723c-4d2a-8171-31b6b7e8302b', 3, 0, 1, 1, 1, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-29 16:00:00+00', '8a69ec86-5c3b-49c4-8132-e334105b18f0', 3, 1, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-29 16:00:00+00', '6c4e2001-3856-4522-ba1f-2a462c9109e2', 2, 1, 1, 6, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-29 16:00:00+00', '6c4e2001-3856-4522-ba1f-2a462c9109e2', 3, 0, 1, 0, 0, 0, 'address', '127.0.0.1');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-29 16:00:00+00', 'f39b5e8c-aae5-4bbe-a777-3b0acb1736ce', 1, 0, 1, 5, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-29 00:00:00+00', 'dbe030ee-723c-4d2a-8171-31b6b7e8302b', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-29 00:00:00+00', '8a69ec86-5c3b-49c4-8132-e334105b18f0', 3, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-29 00:00:00+00', '6c4e2001-3856-4522-ba1f-2a462c9109e2', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-29 00:00:00+00', 'f39b5e8c-aae5-4bbe-a777-3b0acb1736ce', 1, 0, 1, 5, 0, 1, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-29 16:00:00+00', 'dbe030ee-723c-4d2a-8171-31b6b7e8302b', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-29 16:00:00+00', '8a69ec86-5c3b-49c4-8132-e334105b18f0', 3, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-29 16:00:00+00', '6c4e2001-3856-4522-ba1f-2a462c9109e2', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-29 16:00:00+00', 'f39b5e8c-aae5-4bbe-a777-3b0acb1736ce', 1, 0, 1, 5, 0, 1, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', 'dbe030ee-723c-4d2a-8171-31b6b7e8302b', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '8a69ec86-5c3b-49c4-8132-e334105b18f0', 3, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '6c4e2001-3856-4522-ba1f-2a462c9109e2', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', 'f39b5e8c-aae5-4bbe-a777-3b0acb1736ce', 1, 0, 1, 5, 0, 1, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_periods VALUES ('month', '2026-12-01 00:00:00+00', 12, 2, 4, 12, 1, 960, 5);
INSERT INTO gateway_audit.usage_periods VALUES ('day', '2026-12-29 00:00:00+00', 12, 2, 4, 12, 1, 960, 5);
INSERT INTO gateway_audit.usage_periods VALUES ('hour', '2026-12-29 16:00:00+00', 12, 2, 4, 12, 1, 2059, 5);
INSERT INTO gateway_audit.usage_writers VALUES ('SYI4NWGRXACX6QFU56MJTTE4NO', 5, '2026-12-29 16:06:45.893548+00');
INSERT INTO gateway_locks.additions VALUES ('days', 1, '2026-12-29 16:06:20.625567+00');
INSERT INTO gateway_locks.additions VALUES ('lines', 1, '2026-12-29 16:06:20.625567+00');
INSERT INTO gateway_locks.days VALUES ('6c4e2001-3856-4522-ba1f-2a462c9109e2', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2026-12-29 00:00:00+00', 1);
INSERT INTO gateway_locks.days VALUES ('6c4e2001-3856-4522-ba1f-2a462c9109e2', 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2026-12-29 00:00:00+00', 3);
INSERT INTO gateway_locks.leases VALUES ('6c4e2001-3856-4522-ba1f-2a462c9109e2', 'KKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKK', '3f869a23-4d49-42de-b642-4cdd6c0eecfc', 1798560382308863, '2026-12-29 17:06:22.308+00', '2026-12-29 16:06:22.308+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('6c4e2001-3856-4522-ba1f-2a462c9109e2', 'migration', '70ffd69f-4084-4a79-84a7-c609daab9330', 1798560382327097, '2027-03-29 16:06:22.327+00', '2026-12-29 16:06:22.327+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('dbe030ee-723c-4d2a-8171-31b6b7e8302b', 'report:7', 'fc6f0a88-9c0d-47ff-9044-e3f400bc8fe5', 1798560382350185, '2026-12-29 16:16:22.35+00', '2026-12-29 16:06:22.35+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('6c4e2001-3856-4522-ba1f-2a462c9109e2', 'nightly.done', '395f0256-4227-47c7-844f-b253d67cb206', 1798560382411905, '2026-12-30 04:06:22.411+00', '2026-12-29 16:06:22.411+00', 'cron-3 pid 4711 (started 2026-12-29T16:06:22.386Z)', false);
INSERT INTO gateway_locks.leases VALUES ('f39b5e8c-aae5-4bbe-a777-3b0acb1736ce', 'cleanup', '664c917d-2365-4129-9d20-2059a65df1b2', 1798560382494537, '2026-12-29 17:06:22.494+00', '2026-12-29 16:06:22.494+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('6c4e2001-3856-4522-ba1f-2a462c9109e2', 'report:7', '3c5fbf42-f459-400d-b848-42e8f660fde1', 1798560382335280, '2026-12-29 16:16:22.335+00', '2026-12-29 16:06:22.335+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.lines VALUES ('6c4e2001-3856-4522-ba1f-2a462c9109e2', 'report:7', '\x01000001c66f3ffc427a2c28e6199000000000036435306235313663613164633337653100427a2c28e9f7a00043198f1fe75eecd0c66f3ffc00003736303635646232633436326334386100427a2c28ea10b00043198f1fe777686cc66f3ffc00003965313765336138343836663764616100427a2c28ea29c00043198f1fe78fdd28c66f3ffc0000', '2026-12-29 16:08:42.372+00');
INSERT INTO gateway_locks.migrations VALUES (1, '2026-12-29 16:06:20.625567+00');
INSERT INTO gateway_locks.projects VALUES ('dbe030ee-723c-4d2a-8171-31b6b7e8302b', 1798560382350185, 1, '2026-12-29 16:06:21.367354+00', '2026-12-29 16:06:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff00f4', 1798560430819269, 0, '2026-12-29 16:07:09.820934+00', '2026-12-29 16:07:00+00', 4, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('6c4e2001-3856-4522-ba1f-2a462c9109e2', 1798560382411905, 4, '2026-12-29 16:07:19.813299+00', '2026-12-29 16:07:00+00', 0, 0, '2026-12-29 16:06:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('f39b5e8c-aae5-4bbe-a777-3b0acb1736ce', 1798560402773168, 1, '2026-12-29 16:07:19.814589+00', '2026-12-29 16:07:00+00', 0, 0, '2026-12-29 16:06:00+00', 1, 0);
INSERT INTO gateway_registry.changes VALUES (1, 'a9fb42bc-88a8-4f4f-ad20-ee7836a5fce7', '2026-12-29 16:06:21.583+00', '6a1b3d18-1591-4e5e-ad54-2c03c87ed3ab', 'signup-1', '370088d2-ce25-4d5f-952c-067ff80c3a79', '', '{"billing_day":17,"burst":20,"caller_requests_per_day":100,"caller_requests_per_minute":30,"name":"acme","plan":"pro","requests_per_day":5000,"requests_per_minute":600,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (2, '6774992d-0e02-4c58-afe9-a56361b55582', '2026-12-29 16:06:21.696+00', '648485c3-b971-4d74-9b0b-79ddac5c5cef', 'signup-1', '370088d2-ce25-4d5f-952c-067ff80c3a79', 'key_461b6867a163d4d3', '{"sha256":"461b6867a163d4d32c7d8689896a5e439cf714aa6d4b52de63769941e29ff1d1","label":"server","last_four":"****","role":"service_role","permissions":["orders","locks.manage"]}');
INSERT INTO gateway_registry.changes VALUES (3, '8d2bba3d-4451-48e4-8050-34d401ec3f81', '2026-12-29 16:06:21.719+00', '393b4e22-dac7-4df4-8a01-266db07b43c2', 'signup-1', '370088d2-ce25-4d5f-952c-067ff80c3a79', 'key_4af65cc2c614f35b', '{"sha256":"4af65cc2c614f35ba0cc12141babeefebb04888493759a8c89e72166dd2fbedb","last_four":"0sky","role":"anon","expires_at":"2112-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (4, '95fc83a8-266c-48b4-a19f-8e8df9550834', '2026-12-29 16:06:21.74+00', 'ad199dd2-7547-45d4-8745-a1c37c028284', 'signup-1', '370088d2-ce25-4d5f-952c-067ff80c3a79', 'key_ce7492e3323f09aa', '{"sha256":"ce7492e3323f09aa31f4d4116f53b14127f2fef88f7d1309d33ac10a12a38b7f","label":"leaked","last_four":"1yD6","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (5, '54814e9c-99db-4c00-893b-1110216f5764', '2026-12-29 16:06:21.764+00', '980cbca0-5ac8-436e-9401-46fff6dd2a76', 'signup-1', '370088d2-ce25-4d5f-952c-067ff80c3a79', 'key_ce7492e3323f09aa', '{"sha256":"ce7492e3323f09aa31f4d4116f53b14127f2fef88f7d1309d33ac10a12a38b7f","label":"leaked","last_four":"1yD6","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (6, '1d224193-731a-4514-8a93-cac59f612751', '2026-12-29 16:06:21.811+00', '0e9dd7e8-0b04-402f-bd25-964ee94bbe02', 'signup-1', '370088d2-ce25-4d5f-952c-067ff80c3a79', 'key_6716b47d171beac1', '{"sha256":"6716b47d171beac1f968dcb89243fc4a2c47a616889fdf85fe66f8abb3c78afb","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (7, 'f8d6a4df-0777-424c-ab7d-36883c94cee7', '2026-12-29 16:06:21.842+00', '8ce5318e-cb78-4595-b4fe-b8921f11c740', 'signup-1', '370088d2-ce25-4d5f-952c-067ff80c3a79', 'key_6716b47d171beac1', '{"sha256":"6716b47d171beac1f968dcb89243fc4a2c47a616889fdf85fe66f8abb3c78afb","last_four":"****","role":"service_role","expires_at":"2020-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (8, '2ba91d63-d7ba-4d9d-82fe-63a994218d66', '2026-12-29 16:06:21.863+00', '245b8d38-aebd-4df3-a89a-ab0988e02116', 'signup-1', '370088d2-ce25-4d5f-952c-067ff80c3a79', 'deploy-1', '{"revoked":true,"signed":true}');
INSERT INTO gateway_registry.changes VALUES (9, 'f14c7831-49f8-4d6e-a0ed-482ba198f2ed', '2026-12-29 16:06:21.912+00', 'a757dca1-2a70-4b21-a2c4-252b9cb8bdc7', 'signup-1', 'bcf21beb-d8d3-4699-ac9d-d2a2f90bf6d3', '', '{"name":"gone","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (10, 'e1fad909-6856-4153-a798-8e9c4058ee8a', '2026-12-29 16:06:21.971+00', '1ba746d3-57a7-4d35-8a83-aa24e28367a0', 'signup-1', 'bcf21beb-d8d3-4699-ac9d-d2a2f90bf6d3', 'key_0abf1f185107a174', '{"sha256":"0abf1f185107a174f17ab112a933efffed0bae2560be29999ebde4459c370f19","last_four":"5KuI","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (11, '5ba81f25-2a14-4a0c-a295-23739c9550a7', '2026-12-29 16:06:22.011+00', '963b4692-38af-4c70-bc4e-61129980f171', 'signup-1', 'bcf21beb-d8d3-4699-ac9d-d2a2f90bf6d3', '', '{"name":"gone","removed":true,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (12, 'c9f82bbd-e6be-4080-bec8-46789994f86e', '2026-12-29 16:06:22.011+00', '963b4692-38af-4c70-bc4e-61129980f171', 'signup-1', 'bcf21beb-d8d3-4699-ac9d-d2a2f90bf6d3', 'key_0abf1f185107a174', '{"sha256":"0abf1f185107a174f17ab112a933efffed0bae2560be29999ebde4459c370f19","last_four":"5KuI","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (13, '972f0df7-29dc-400d-a614-1dd8e965ee60', '2026-12-29 16:06:22.036+00', '2af95edd-fbd4-4863-a9b7-fbfbc02c5339', 'signup-1', '487679c0-f455-491b-9220-9b99e37faaeb', '', '{"name":"unpaid","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (14, '8d5c3f66-53f3-45ff-8a50-240817a3f561', '2026-12-29 16:06:22.072+00', 'dd675a29-2c90-4d88-9b65-3bea3b1c3d2e', 'signup-1', '487679c0-f455-491b-9220-9b99e37faaeb', 'key_bae5222288502f18', '{"sha256":"bae5222288502f18a73c4f2b30be398c387e7e43303e0f086c4636b7e61e7cc2","last_four":"zSAX","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (15, '39d12047-5f00-4f39-8dc5-49a03699e3bd', '2026-12-29 16:06:22.114+00', 'c4010f4d-e0db-4fa3-a857-ab7dc6ce9196', 'signup-1', '487679c0-f455-491b-9220-9b99e37faaeb', '', '{"name":"unpaid","suspended":"fully"}');
INSERT INTO gateway_registry.migrations VALUES (1, '2026-12-29 16:06:20.842186+00');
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
