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
INSERT INTO gateway_audit.additions VALUES ('history', 1, '2026-12-27 20:49:59.858125+00');
INSERT INTO gateway_audit.additions VALUES ('history', 2, '2026-12-27 20:49:59.858125+00');
INSERT INTO gateway_audit.additions VALUES ('lists', 1, '2026-12-27 20:49:59.858125+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 1, '2026-12-27 20:49:59.858125+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 2, '2026-12-27 20:49:59.858125+00');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'store', 'origin', '{"began":"2026-12-27T20:50:00.322868158Z"}');
INSERT INTO gateway_audit.lists VALUES ('jobs', 'f52c9d1a-bae3-4d2f-9022-49eac431f869', 'cleanup', '{"first_attempt":"2026-12-27T20:50:03.21Z","overdue_seconds":172800,"overdue_set":"2026-12-27T20:50:03.21Z","start":{"started_at":"2026-12-27T20:50:03.21Z","worker":"cron-3 pid 4711","owner":"f586b6b55c12617d","expires_at":"2026-12-27T21:50:03.21Z"}}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'dcde981b-c80a-44fc-aaae-8adca720e467', 'website', '{"role":"anon","first_used":"2026-12-27T20:50:03.242Z","last_used":"2026-12-27T20:50:03.352Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'dcde981b-c80a-44fc-aaae-8adca720e467', 'leaked', '{"role":"service_role","permissions":["*"],"revoked":true,"first_used":"2026-12-27T20:50:03.554Z","last_used":"2026-12-27T20:50:03.554Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '4ccb78ef-161b-461d-a2d9-3dd15b634ea5', 'signup-1', '{"role":"service_role","permissions":["registry.manage"],"first_used":"2026-12-27T20:50:01.53Z","last_used":"2026-12-27T20:50:02.852Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'dcde981b-c80a-44fc-aaae-8adca720e467', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-27T20:50:02.884Z","last_used":"2026-12-27T20:50:03.449Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '64b51436-afdb-4c1e-8310-b59baf4800e9', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-27T20:50:02.967Z","last_used":"2026-12-27T20:50:03.507Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'f52c9d1a-bae3-4d2f-9022-49eac431f869', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-27T20:50:03.092Z","last_used":"2026-12-27T20:50:03.551Z"}');
INSERT INTO gateway_audit.lists VALUES ('admitted', 'all', 'credentials', '[{"project_id":"dcde981b-c80a-44fc-aaae-8adca720e467","hash":"14759375525072257677","used":1798404599},{"project_id":"f52c9d1a-bae3-4d2f-9022-49eac431f869","hash":"17350733816333362126","used":1798404599},{"project_id":"dcde981b-c80a-44fc-aaae-8adca720e467","hash":"18176593349529908522","used":1798404599,"public":true},{"project_id":"64b51436-afdb-4c1e-8310-b59baf4800e9","hash":"18431445411328546203","used":1798404599}]');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'gateway', 'ZVJQR6IUZCAYJTJYLFWRG4VCJE', '{"gateway":"vm-2347","reported":"2026-12-27T20:50:29.778100247Z","written":"2026-12-27T20:50:29.777469064Z"}');
INSERT INTO gateway_audit.lists VALUES ('gateways', 'all', 'UGVGU635DYCQT2URA37JBFZVT5', '{"name":"vm-2347","version":"0.8.0-dev.g9e0145a","policy_version":"ae1aaa483703","warnings":["the changed GATEWAY_POLICY_FILE was refused, so version ae1aaa483703 still applies: policy.yaml:1: default.requests_per_minute: must be a whole number from 1 to 1000000000, not the text \"many\". Correct the file."],"problem_count":1,"failing_instances":[],"failing_issuers":[],"problems":[{"code":"policy_refused","subject":"ae1aaa483703","title":"the changed GATEWAY_POLICY_FILE was refused, so version ae1aaa483703 still applies","details":"policy.yaml:1: default.requests_per_minute: must be a whole number from 1 to 1000000000, not the text \"many\""}],"secret_fingerprints":["0e7b4358"],"registry_change":22,"started_at":"2026-12-27T20:50:00.334Z","reported_at":"2026-12-27T20:50:34.359Z","uptime_seconds":34,"silent":false,"has_usage_heartbeat":true}');
INSERT INTO gateway_audit.lists VALUES ('registry_receipts', 'all', 'receipts', '{"receipts":[{"number":22,"stamp":"cda27779-2ac6-49cd-a62c-93c6bd6ae9b0","time":"2026-12-27T20:50:02.674Z"}]}');
INSERT INTO gateway_audit.lists VALUES ('jobs', 'dcde981b-c80a-44fc-aaae-8adca720e467', 'nightly', '{"first_attempt":"2026-12-27T20:50:03.012Z","overdue_seconds":129600,"overdue_set":"2026-12-27T20:50:03.045Z","last_success":{"worker":"cron-3 pid 4711","started_at":"2026-12-27T20:50:03.012Z","ended_at":"2026-12-27T20:50:03.045Z","duration_seconds":0.033},"period_seconds":43200,"start":{"started_at":"2026-12-27T20:50:03.012Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', 'f52c9d1a-bae3-4d2f-9022-49eac431f869', 'backup', '{"first_attempt":"2026-12-27T20:50:03.093Z","overdue_seconds":129600,"overdue_set":"2026-12-27T20:50:03.163Z","last_failure":{"worker":"cron-3 pid 4711","started_at":"2026-12-27T20:50:03.093Z","ended_at":"2026-12-27T20:50:03.163Z","reason":"exit code 1","duration_seconds":0.07},"start":{"started_at":"2026-12-27T20:50:03.093Z"}}');
INSERT INTO gateway_audit.migrations VALUES (1, '2026-12-27 20:49:59.858125+00');
INSERT INTO gateway_audit.notes VALUES ('inherited', '32');
INSERT INTO gateway_audit.notes VALUES ('gateway:KUG2QTYVFDHQXD435A6KPZPCFF', '48 1798404649776542 1798404661747681 vm-2347');
INSERT INTO gateway_audit.records VALUES (1798404601755569, 'forwarded:1', '\x28b52ffd6501f5048509001215381e604bd801d02e8e1edd60d7a8891a10d90138624c616493f6bb0900422e07259b5ca6495d5fedeb3dec63fad5d9f6be95466b489531b316ad6ccd3604d7f5d8bbb4b97570e12ac7d3daf758eeada5536588922f3c869df8e1a00e0c028165ece4ddf2ffb95fcc7a3c6393dcbe7dcdd5a4dd72e37a017808e8d534840624478e7476923cc47cb4278de2e659267ffbff353f7c966af8141fe3300c061c160b8722a116680a0c0909c5c1af56cb614c49cda47c4b58d60e16b4a5bc0f42ebda8a7eca040f718cb82ce8b4442b69ad6fb6ff2963e9d04d155a633cc972e542cf171a0000b3c4017508e2bbe03a4b1c509cd0bc07ee490457d4f5ad33189139bc00d421888f6f3ba4b707a75baee056770d489c2721f2154504c06166c2f16037e2445dee49b8f3a0da1e64d42d2b1651cbd6');
INSERT INTO gateway_audit.records VALUES (-182281445375789, 'forwarded:1', '\xe2de99b7f6e8b106ecf90e');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xe2de99b7f6e8b106ecf90e');
INSERT INTO gateway_audit.records VALUES (-172150931166664, 'forwarded:1', '\xe2de99b7f6e8b106ecf90e');
INSERT INTO gateway_audit.records VALUES (-154470273079918, 'forwarded:1', '\xe2de99b7f6e8b106ecf90e');
INSERT INTO gateway_audit.records VALUES (-58373737452184, 'forwarded:1', '\xe2de99b7f6e8b106ecf90e');
INSERT INTO gateway_audit.records VALUES (-30262797386107, 'forwarded:1', '\xe2de99b7f6e8b106ecf90e');
INSERT INTO gateway_audit.records VALUES (1798404602016568, 'forwarded:1', '\x28b52ffd65013e082d0d00125f4f1d4033600764a187ccd36e228ab76bca101c21c96eb24b8bdf55d198c005f97b749eb543c9edade4263bb6edf77e44f0f999f3d9ea889742e8b5146d572ae470426f3ef6940ddf73bfedd59fe09a37b506bf4cbed6e66e71bf79e4bf7687a2e2f967e21f6a721a8be35f654252be496b1bbd8c9b5b3e71d7c3b56031c7099bf51613424103c167ea33b359c2eb6a98b1d4981762d132a874651ffca3a876f01e83c2c2ba9ba379f1c398ded229a81e8f173e6a15c6ac4e965cbd0136025a134b22e30e3bec68ecc4c3b4ac6a122405cf1a1576d0401102161a28420089d1829fa76885c7491142b4bcac15e6afa12d021602070d070907061a151716100fa8e28a0263e201c26209d2e4b2774ed61f24758eb5caf15542dec5187decbff6ede36cc076c0b0a1b1f08a115147f6e3844879fed795d5227baeac49c252482620006320d21e308b88e5ab43970225592440e9872553bb401d16df9f259e3a2cbe3fb5890b2f42090365b67928d5dd097e042e278131706381e25c7c9975e8928347c2552364003ab59b13280b3a01cf6c1466713c58224e54b82721f3a01a071975cc0a6ee80973');
INSERT INTO gateway_audit.records VALUES (-257023932003563, 'forwarded:1', '\xf0ccb9b7f6e8b10698c81a');
INSERT INTO gateway_audit.records VALUES (-215377938555327, 'forwarded:1', '\xf0ccb9b7f6e8b10698c81a');
INSERT INTO gateway_audit.records VALUES (-194313952253294, 'forwarded:1', '\xf0ccb9b7f6e8b10698c81a');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xf0ccb9b7f6e8b10698c81a');
INSERT INTO gateway_audit.records VALUES (-172150931166664, 'forwarded:1', '\xf0ccb9b7f6e8b10698c81a');
INSERT INTO gateway_audit.records VALUES (-117638041156772, 'forwarded:1', '\xf0ccb9b7f6e8b10698c81a');
INSERT INTO gateway_audit.records VALUES (-69333016769801, 'forwarded:1', '\xf0ccb9b7f6e8b10698c81a');
INSERT INTO gateway_audit.records VALUES (-5171161106730, 'forwarded:1', '\xf0ccb9b7f6e8b10698c81a');
INSERT INTO gateway_audit.records VALUES (1798404602250684, 'forwarded:1', '\x28b52ffd65016e09b50f00f2e35a1d4013e874a18af4e84642e891c014198684a0ec7025d9fb35fe667b4f888b8dac1d10300c2820fab626666946fed77758eedd9550a26538bb0ca7fde41e0b2287c58a9743436e4fefc40653eb0ffa4a834cd9b9542d788b98b27123422719dc42cfae43d76abe2d5673c5f4635364ddd3ef44f454d0b5fea0a9e3a8853065619e717ae28ea49afbb1aba38229938412f65329392fbfa375eca53a4910a674b22452eea181201c0b095d2c918dfd4c3749675b4f15635fccace509bf30ad7c6e27c28798ce9f7e640655278957d2a765146dedeebfb96d5050d3b5e635f444cbd99496f5cf5db6a6d5c64f257e512e07b011c09a58121987186208e3b62105af3428222ad0713c341084034da28f9ea76885a74d1963b4fad70ad3d7d0bee3e1306030403028d0b0b8783c38208bab0a8c098787c71aa4597eef9c2c3f68ea5cd1fa2b5709357f92a81f73231a8226602b60c8c05878550e42ed49f73877b5265efbac8577a64ebb27bb0f3220b062206a65307508c7e761074506fbc8ad17f690e25c7c7fd60eec130976c0c1820fea2c1884837b4a85de4f853a9cf8408792b663f721328e20a1c280cd869a77c16701ecd6df23e10514dfe6412f8976977c1daf780f5881c30a284ecd6bac438b0f5e0857819301454287132d333ab1cf6c1466713c5811272aee45a837a8e620a38e5a014f311345');
INSERT INTO gateway_audit.records VALUES (-230149798327231, 'forwarded:1', '\xf896d6b7f6e8b106f4cf18');
INSERT INTO gateway_audit.records VALUES (-216797444526747, 'forwarded:1', '\xf896d6b7f6e8b106f4cf18');
INSERT INTO gateway_audit.records VALUES (-207132829912663, 'forwarded:1', '\xf896d6b7f6e8b106f4cf18');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xf896d6b7f6e8b106f4cf18');
INSERT INTO gateway_audit.records VALUES (-172150931166664, 'forwarded:1', '\xf896d6b7f6e8b106f4cf18');
INSERT INTO gateway_audit.records VALUES (-87757172386694, 'forwarded:1', '\xf896d6b7f6e8b106f4cf18');
INSERT INTO gateway_audit.records VALUES (-38726120992540, 'forwarded:1', '\xf896d6b7f6e8b106f4cf18');
INSERT INTO gateway_audit.records VALUES (-15876801666012, 'forwarded:1', '\xf896d6b7f6e8b106f4cf18');
INSERT INTO gateway_audit.records VALUES (-6771959511291, 'forwarded:1', '\xf896d6b7f6e8b106f4cf18');
INSERT INTO gateway_audit.records VALUES (1798404602510724, 'forwarded:1', '\x28b52ffd450001cb01350700d28e2a1e7049d800308a880661e166fb7329574f010eb6a4d0a6a4a486eaaa78030e8a46f64c25949c4c32fae4310fbd5832373e75848aabcc381c0402b7a76b6eb333d7265ec3c55789d00b3af9d2863e9bd7eac3000d019a783758305248217a76c49ca3130b54a00e0c08098722d108f6038545427118d48927195b0bcfebd0979d7cb263377a352995ba66ac87915c4114832837a0f7b31f453ba5dc6979fda8436f5df98496d7de52f04c1300f02db3a0bbde5be7ed8a0c800f2b007508e2abda0e4dedc19b9653a525072da27351446026360f76234ed4e59e843b0faaed4146ddb202190f8a1e');
INSERT INTO gateway_audit.records VALUES (-226506085116796, 'forwarded:1', '\x88f6f5b7f6e8b106a6f905');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x88f6f5b7f6e8b106a6f905');
INSERT INTO gateway_audit.records VALUES (-172150931166664, 'forwarded:1', '\x88f6f5b7f6e8b106a6f905');
INSERT INTO gateway_audit.records VALUES (-37171872268021, 'forwarded:1', '\x88f6f5b7f6e8b106a6f905');
INSERT INTO gateway_audit.records VALUES (1798404602778847, 'forwarded:1', '\x28b52ffd6501b8073d0d00d29c4a1d400fd801748e87e6cf283511ae0b9a5e70b7956437d9fb35d6ce6957d4bd7b3c9e3d7eb61964d49c940c5d1d425f895b4b13ba72465e949023337db3f38f2171d2e42436b5e74b19712d62d229e73efec5763d0ec9974c655c339fa70a16c881419040504030707fbbcb9cc87e414bc89d554a572a1da3658ba888b37b4abcca879da10508c2603e975557d9b9172f0f5a2255bebf0c25ad2c6d65c878d9d6cca31317534b4a24314fcd9632bf52deabb5a8a4ac91e36d025c04b426d643c51d76d8d1f89ec7e2352c9003c314a25fb624c45aa948caae6cdda329929d6e2e311a0c0483030b898946c30292b88aa0805868682c419a5cf6cec9fa83a4ceb15639be4ac8bb18a3ba7cf6777ba009d80a182634165ef1253e26f5b874d6737fa5bfd69df74ae677b6512a0080a9572b2270bd409446a63881f80407a403b001a41baea41108ad13942168dee1d43397c85b9111b268012067a32c00c509c4777016e86e35210ba0d040b92c0305a00e81f800243d079426e04f703b04b807d75baeec567767489c524264318a00cd04379809c783dd881375b927e1ce836a7b9051b7acf3929d04');
INSERT INTO gateway_audit.records VALUES (-245954165906622, 'forwarded:1', '\xbed396b8f6e8b106aabe1d');
INSERT INTO gateway_audit.records VALUES (-219238518325416, 'forwarded:1', '\xbed396b8f6e8b106aabe1d');
INSERT INTO gateway_audit.records VALUES (-212312663010079, 'forwarded:1', '\xbed396b8f6e8b106aabe1d');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xbed396b8f6e8b106aabe1d');
INSERT INTO gateway_audit.records VALUES (-172150931166664, 'forwarded:1', '\xbed396b8f6e8b106aabe1d');
INSERT INTO gateway_audit.records VALUES (-79091974229503, 'forwarded:1', '\xbed396b8f6e8b106aabe1d');
INSERT INTO gateway_audit.records VALUES (-47233172562309, 'forwarded:1', '\xbed396b8f6e8b106aabe1d');
INSERT INTO gateway_audit.records VALUES (-14000331542485, 'forwarded:1', '\xbed396b8f6e8b106aabe1d');
INSERT INTO gateway_audit.records VALUES (1798404602859659, 'forwarded:1', '\x28b52ffd6501ca047d0a007299401c600bd80028c1765551347a69695af40f00933233514736f4c0ff3455038b45050a6d6008e7fdcfee83fac3ee0e0b15759d72583f3bca2c29e88cf97161a63472c99290620d7c975dc93abea91e3b88b9a457243f92324edb76ed6465325c7c062b61a232d769f5499414e36db09cc7e1ad7e485777639192561f9c86b2fcc6671b2499b29bba4f792a0f739d20ac0f7bedd3d9a30a1011b0385e090f575861c51e9f855d02022108ac2d394227f5b3ce83d49db1c85ed6a2317eb040420082a12171508018ae161c140a0e12d9088796bc7346f179d739c52aa75709912dc6601e2d2d798bdb80e5809d605fbf52de3e5174563795727321b2584fb9956babc817190049132681228b2504284ed0bc835313384f05284e68de01d7a9099ca702d421882f703bf4b707cf5baeea960c5648f4424264298a00ccc4e6c16ec489badc9370e741b53dc8a85b56c1c19ce3');
INSERT INTO gateway_audit.records VALUES (-256466160616205, 'forwarded:1', '\x96c2a0b8f6e8b1068acd06');
INSERT INTO gateway_audit.records VALUES (-232165912120494, 'forwarded:1', '\x96c2a0b8f6e8b1068acd06');
INSERT INTO gateway_audit.records VALUES (-202635386984522, 'forwarded:1', '\x96c2a0b8f6e8b1068acd06');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x96c2a0b8f6e8b1068acd06');
INSERT INTO gateway_audit.records VALUES (-172150931166664, 'forwarded:1', '\x96c2a0b8f6e8b1068acd06');
INSERT INTO gateway_audit.records VALUES (-153967599599308, 'forwarded:1', '\x96c2a0b8f6e8b1068acd06');
INSERT INTO gateway_audit.records VALUES (1798404602982634, 'ownership:1', '\x28b52ffd6501da07550d00221d481c600bd800af683e63abd64449c3ef4217799294d42992f1cb6ab76711675cfc8e957359591729227363885a1f5d82ccf8a918324cd92517baf3329d4a69fe86b9f26226af1e7266b69d0c5fba5b6ae8781192b8ceb7b9ede8477198964bf444dfe3379ef23acba6c44530241416506207afe2fda0e617c4bd060b5d499dfb75be5ae7c9b6dfbd168796568b9c7cc47477f9082ab29fe9eb4e43a71418200c5b3e1b47760c5cbd92e7b24eba2936fd7a495366d78a31027810d8271642c3155658b1f87dc177c7630cc2687a3b93351de46e1fd0060b0159090a899334970ff3a469dce481043a482838ac1e196e395db85029a54efaab189f32c704f5691d76c5331768081b084382c5c22bb53e2fa94be6ad0e1253b8e6658da92e75226a2e392010030827200730cb782138528b8499b41a2480747a664ecdbbb38c873c5609dbebeec206263863462e0f0c9e48716ede9fdae1e3f6ca31af96e8951f42da3c34b91c3080b561245087c537c90e45f2e08be2ea50e30c81038f014c1ebb16c8c1ab63c05b187a3d87673589ae7cc0c105328cf32913d7a190a8e488843563aaed20a38e59016609bb13');
INSERT INTO gateway_audit.records VALUES (-251225398062077, 'ownership:1', '\xd4c3afb8f6e8b106b0e009');
INSERT INTO gateway_audit.records VALUES (-237377230154002, 'ownership:1', '\xd4c3afb8f6e8b106b0e009');
INSERT INTO gateway_audit.records VALUES (-223098205080701, 'ownership:1', '\xd4c3afb8f6e8b106b0e009');
INSERT INTO gateway_audit.records VALUES (-207498074504698, 'ownership:1', '\xd4c3afb8f6e8b106b0e009');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xd4c3afb8f6e8b106b0e009');
INSERT INTO gateway_audit.records VALUES (-162982164743715, 'ownership:1', '\xd4c3afb8f6e8b106b0e009');
INSERT INTO gateway_audit.records VALUES (-151745362793582, 'ownership:1', '\xd4c3afb8f6e8b106b0e009');
INSERT INTO gateway_audit.records VALUES (-113881747321885, 'ownership:1', '\xd4c3afb8f6e8b106b0e009');
INSERT INTO gateway_audit.records VALUES (-74027138639142, 'ownership:1', '\xd4c3afb8f6e8b106b0e009');
INSERT INTO gateway_audit.records VALUES (-58960795598046, 'ownership:1', '\xd4c3afb8f6e8b106b0e009');
INSERT INTO gateway_audit.records VALUES (-44772498804417, 'ownership:1', '\xd4c3afb8f6e8b106b0e009');
INSERT INTO gateway_audit.records VALUES (1798404603006756, 'unchanged:1', '\x28b52ffd450001dc00450600a24b231c80876dcc88888a5f8be1964bc9809199eb24ca4cca4ce249848c714f8584927ca29ec080a08e52000adaa3771894a2a0844653db0b30f588e113f5ba9d060d1aa449142842919fc447db799470f391c381fc007238f0474c6ba8e5bc0ef3a4fb647bab19eafa6cf2dade5cef5e77a3582017a801484ff37a257d57e6c4cdee30fbed5a7badba6e1bb34f830513004de4f7dd1c093380f072e5bb16c810b7973acfa483e41306c1608d17fd1f866094f825bb0611d7450b51977b12ee3ca8b6071975cb0ac6906ee7');
INSERT INTO gateway_audit.records VALUES (-280032281511962, 'unchanged:1', '\xc8bcb2b8f6e8b10600');
INSERT INTO gateway_audit.records VALUES (-226041443984001, 'unchanged:1', '\xc8bcb2b8f6e8b10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xc8bcb2b8f6e8b10600');
INSERT INTO gateway_audit.records VALUES (-74027138639142, 'unchanged:1', '\xc8bcb2b8f6e8b10600');
INSERT INTO gateway_audit.records VALUES (1798404603241412, 'ownership:1', '\x28b52ffd65019b09dd0f00f2e0541e606be8b06e9b16bad38051fc84048f0a00c7cb956437db8f5909c00527029705d9cc5b2f76689c7688fa18efec3e3ffb260d931887b7cf750d2d5127b326d99c4aca9a7a4eb45ccf562393beffdd0b7287cd5898a4d5d0aff710b21bb5c4d27d1dfcafe5d4324d56c971cd7dc27d085f166ccd92a5db51b7aeaa365a3f85068463beb027977a4c2a5a88562a41a495c97c9943e5e0267b6cb958927e496c129d9edae4bc10bf167b32853821c5465d18d9d54c43ec1d070981044a28a5731a16128a0403a361213d08de71d09cc605b551726fccf52458c8f40b936b3d6f52c9bde91f0344245a132bc1e110430c692cce889f5e7bc1b33456532fcd77ad0168a11090d5703c8e3dc2b4835ad237390ec160302858341e09e1e17868d664d8e620e3958c317512d532e6a7febc2474d015e7c333244d61ab301c682cbc627407d50ae63b57c12ce57db4eeedd4e7a7433c014120e0e200cc3c30cbc65344e2c17e86f3c86e87852240a37968d21a62870af10bf4f410f1fd4567311e5c540a4200ba43f091111f504ae1083f40a5878aef163cf5c8206df205a9711220a101c8254ed7f2a467e6dcbc736a0e0b8d50c36318983f2ab0655c5a31005b8a61caa9e65db843157af007e46ac1e3141407ff01cf38f55c60dfabc4e5fccc90370d4c8fae88e58016c696d6d1c2d370afc1cd836a1e64d4412b81244601');
INSERT INTO gateway_audit.records VALUES (-263800618380634, 'ownership:1', '\x888fcfb8f6e8b106f6d919');
INSERT INTO gateway_audit.records VALUES (-255911018199306, 'ownership:1', '\x888fcfb8f6e8b106f6d919');
INSERT INTO gateway_audit.records VALUES (-241898440416705, 'ownership:1', '\x888fcfb8f6e8b106f6d919');
INSERT INTO gateway_audit.records VALUES (-224367615901004, 'ownership:1', '\x888fcfb8f6e8b106f6d919');
INSERT INTO gateway_audit.records VALUES (-223424141841702, 'ownership:1', '\x888fcfb8f6e8b106f6d919');
INSERT INTO gateway_audit.records VALUES (-223098205080701, 'ownership:1', '\x888fcfb8f6e8b106f6d919');
INSERT INTO gateway_audit.records VALUES (-215237997101806, 'ownership:1', '\x888fcfb8f6e8b106f6d919');
INSERT INTO gateway_audit.records VALUES (-205782375793335, 'ownership:1', '\x888fcfb8f6e8b106f6d919');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\x888fcfb8f6e8b106f6d919');
INSERT INTO gateway_audit.records VALUES (-124965617674914, 'ownership:1', '\x888fcfb8f6e8b106f6d919');
INSERT INTO gateway_audit.records VALUES (-26958153600856, 'ownership:1', '\x888fcfb8f6e8b106f6d919');
INSERT INTO gateway_audit.records VALUES (1798404603081745, 'unchanged:1', '\x28b52ffd4500010c01a50600224c251e704bda80446a66d4a696a1217bd978fbff9da64ca2a44c66fd10d58a8303000f01bc472f81210d1a34ac8d6a546a44746a85160fa6c56dc509b40309cdc23e699e2c08944cdec2160ae5dc81b4f507c28c03426250b038987f6b7fd090064efba8ec8b79dfbbfb2d82dd73ec758a6cf56c31b57c90329a8306220315c17a9a97148bd542b8e89b97d2f2e3ed3dc5f0dcf9eeccfd14000dc4c10f084e0988c103045bfd1a0248ca0203ded72bf0352f55a2f3a69eed5e9a94b56fac2e475557ceb56e5478badc6b70e741b53dc8a85b56b6798705');
INSERT INTO gateway_audit.records VALUES (-259770330578866, 'unchanged:1', '\xa2d0bbb8f6e8b10600');
INSERT INTO gateway_audit.records VALUES (-223098205080701, 'unchanged:1', '\xa2d0bbb8f6e8b10600');
INSERT INTO gateway_audit.records VALUES (-194269476748270, 'unchanged:1', '\xa2d0bbb8f6e8b10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xa2d0bbb8f6e8b10600');
INSERT INTO gateway_audit.records VALUES (1798404603507750, 'forwarded:1', '\x28b52ffd6501bf051d0c00b2173f1e506bd80130110c279918c45eeaa63862c60a93144976495f40ce4c2201060bf48dc397d96f5634b9e9356597a5fe8e9641c98b536f8d72aa6a32b1bd753e5f9a9d7071ba2e37a9d5fa5ecce7ffc928de61bb696a66addce4cb59417ba93661a9bbd54ac79cc2f3de5f7aef58dc355bc6c253e30b1a08abb6ade4d4d42e15346719cbb774f99a162fca4addcb87001e100e8e148d4f5028281acf60f8412002104413cb80a1931ce432d1ff8237508f496ae20e3bec2078024fe009070807fe0b0b05f30d84f50d891fe4a5deddeb24d5722ba7cc957e74d0352e376e1e6909db84e100c1c22b365bca49a9ff316b512a459cb510492da379665902332090420924780e057d6870221ea313fe7d0204a48ff910f195e220ea0d2005d23b66272cd50954a43835ef780660833456e7b4934d4038a8614527469e74fc086b87e0974f7fe98cf88043c9ddce7c9921673d50278065ae24eb47397208c49dd471dd83586b636d32ea31a530664cc21ec1a98ebcfe0c51714f42f3a05a071975c30ac2b17575');
INSERT INTO gateway_audit.records VALUES (-274735620096013, 'forwarded:1', '\xccd0efb8f6e8b106acdd10');
INSERT INTO gateway_audit.records VALUES (-260937779219314, 'forwarded:1', '\xccd0efb8f6e8b106acdd10');
INSERT INTO gateway_audit.records VALUES (-223098205080701, 'forwarded:1', '\xccd0efb8f6e8b106acdd10');
INSERT INTO gateway_audit.records VALUES (-211517527489179, 'forwarded:1', '\xccd0efb8f6e8b106acdd10');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xccd0efb8f6e8b106acdd10');
INSERT INTO gateway_audit.records VALUES (-167128535670157, 'forwarded:1', '\xccd0efb8f6e8b106acdd10');
INSERT INTO gateway_audit.records VALUES (-74027138639142, 'forwarded:1', '\xccd0efb8f6e8b106acdd10');
INSERT INTO gateway_audit.records VALUES (1798404603554972, 'forwarded:1', '\x28b52ffd45000162027d0900f25237206069dbc0e8049af5db0f165e4d76f3868961804e4aeaa44c6a71d36db1063e018685a48a24ed13cdc13b07c3118e844f1c0cc4e13996f6cfe219f3e36904900551340c7f4701e13487a7e18a4662fb847f01a77d5476d65cddbbfb3166f71c15bb95aabfb1d688697911b342b9566bc6dc4aa92f29de4bf63e7ea598e96658401e86d358080280f0223d8383d5cc6cff8f3bba9918ed92092698b066c013f8c2f984d32074524ca265febda78a7d8cb63df4beceb3355385d94e8c988a92205c50595007584ff31266a7665c8b51caed6275dd788f79fb14a9df47291c00001a255eb300d141810f802a04dc03b321e08f76fb512243d13d40070138979bcc9db7b95cc8bc57933ae6a38374131ba3238cea4c48d14cc4944c4690eb4685a8cb3d09771e54db838cba6505e74f434c');
INSERT INTO gateway_audit.records VALUES (-274221933007776, 'forwarded:1', '\xb8b2f5b8f6e8b106823c');
INSERT INTO gateway_audit.records VALUES (-223098205080701, 'forwarded:1', '\xb8b2f5b8f6e8b106823c');
INSERT INTO gateway_audit.records VALUES (-215237997101806, 'forwarded:1', '\xb8b2f5b8f6e8b106823c');
INSERT INTO gateway_audit.records VALUES (-190713644894270, 'forwarded:1', '\xb8b2f5b8f6e8b106823c');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xb8b2f5b8f6e8b106823c');
INSERT INTO gateway_audit.records VALUES (1798404640732760, 'ownership:1', '\x28b52ffd65011203bd0700720e281c80076d00cc969ea823baa34d4d092dd1f894dce429822da00978e10b679259be5af4767951c1779c2fa8ba2057d1f3e2ce2e64669d12032404e813abe0e08811238a6996e86f7fabc66e6e5f56b377fac2193028641d8ca3b04357a47ea73d1a557430ce81080e0381cda6cb1704e217a271253caf44441771870b2c49f166f56a88dd60c56028a0587865f8b4998973d9ad54c4d566af2e6d75fc749248011d001110a682916580400d782e2f367320c517190614a47c007f14448724888333109c261083110836fd35028c53830be897570197f29def6e4910bd7425bc1cc8ae91c575d142d4e59e843b0faaed4146ddb202b5bd2ef3');
INSERT INTO gateway_audit.records VALUES (-215237997101806, 'ownership:1', '\xb0d9afdcf6e8b106fe8e06');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xb0d9afdcf6e8b106fe8e06');
INSERT INTO gateway_audit.records VALUES (-168584231712346, 'ownership:1', '\xb0d9afdcf6e8b106fe8e06');
INSERT INTO gateway_audit.records VALUES (-158242890805953, 'ownership:1', '\xb0d9afdcf6e8b106fe8e06');
INSERT INTO gateway_audit.records VALUES (-10955252565592, 'ownership:1', '\xb0d9afdcf6e8b106fe8e06');
INSERT INTO gateway_audit.segments VALUES ('unchanged:1', 1798404603006756, 1798404603081745, 1566);
INSERT INTO gateway_audit.segments VALUES ('forwarded:1', 1798404601633083, 1798404603554972, 10010);
INSERT INTO gateway_audit.segments VALUES ('ownership:1', 1798404602902738, 1798404640732760, 4672);
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-27 20:00:00+00', 'dcde981b-c80a-44fc-aaae-8adca720e467', 2, 1, 1, 6, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-27 20:00:00+00', 'dcde981b-c80a-44fc-aaae-8adca720e467', 3, 0, 1, 0, 0, 0, 'address', '127.0.0.1');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-27 20:00:00+00', '64b51436-afdb-4c1e-8310-b59baf4800e9', 3, 0, 1, 1, 1, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-27 20:00:00+00', 'f52c9d1a-bae3-4d2f-9022-49eac431f869', 1, 0, 1, 5, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-27 00:00:00+00', 'dcde981b-c80a-44fc-aaae-8adca720e467', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-27 00:00:00+00', '64b51436-afdb-4c1e-8310-b59baf4800e9', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-27 00:00:00+00', 'f52c9d1a-bae3-4d2f-9022-49eac431f869', 1, 0, 1, 5, 0, 1, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-27 20:00:00+00', 'dcde981b-c80a-44fc-aaae-8adca720e467', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-27 20:00:00+00', '64b51436-afdb-4c1e-8310-b59baf4800e9', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-27 20:00:00+00', 'f52c9d1a-bae3-4d2f-9022-49eac431f869', 1, 0, 1, 5, 0, 1, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', 'dcde981b-c80a-44fc-aaae-8adca720e467', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '64b51436-afdb-4c1e-8310-b59baf4800e9', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', 'f52c9d1a-bae3-4d2f-9022-49eac431f869', 1, 0, 1, 5, 0, 1, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_periods VALUES ('month', '2026-12-01 00:00:00+00', 9, 1, 4, 12, 1, 720, 4);
INSERT INTO gateway_audit.usage_periods VALUES ('day', '2026-12-27 00:00:00+00', 9, 1, 4, 12, 1, 720, 4);
INSERT INTO gateway_audit.usage_periods VALUES ('hour', '2026-12-27 20:00:00+00', 9, 1, 4, 12, 1, 1601, 4);
INSERT INTO gateway_audit.usage_writers VALUES ('4HYELHIF3EHPXTN52FFWFWWRGN', 4, '2026-12-27 20:50:44.769732+00');
INSERT INTO gateway_locks.additions VALUES ('days', 1, '2026-12-27 20:49:59.381537+00');
INSERT INTO gateway_locks.additions VALUES ('lines', 1, '2026-12-27 20:49:59.381537+00');
INSERT INTO gateway_locks.days VALUES ('dcde981b-c80a-44fc-aaae-8adca720e467', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2026-12-27 00:00:00+00', 1);
INSERT INTO gateway_locks.days VALUES ('dcde981b-c80a-44fc-aaae-8adca720e467', 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2026-12-27 00:00:00+00', 3);
INSERT INTO gateway_locks.leases VALUES ('dcde981b-c80a-44fc-aaae-8adca720e467', 'KKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKK', '0e1dca36-37f8-4877-9e35-6aa62a2e5933', 1798404602895558, '2026-12-27 21:50:02.895+00', '2026-12-27 20:50:02.895+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('dcde981b-c80a-44fc-aaae-8adca720e467', 'migration', 'afe24e33-55e3-434b-b07a-43cfce22ac5e', 1798404602918382, '2027-03-27 20:50:02.918+00', '2026-12-27 20:50:02.918+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('64b51436-afdb-4c1e-8310-b59baf4800e9', 'report:7', 'ff60f749-f0f8-4356-b30f-219f4840b8d6', 1798404602968738, '2026-12-27 21:00:02.968+00', '2026-12-27 20:50:02.968+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('dcde981b-c80a-44fc-aaae-8adca720e467', 'nightly.done', '4e007fbf-148f-4e8e-9cbb-aa0261ecc1d4', 1798404603045986, '2026-12-28 08:50:03.045+00', '2026-12-27 20:50:03.045+00', 'cron-3 pid 4711 (started 2026-12-27T20:50:03.012Z)', false);
INSERT INTO gateway_locks.leases VALUES ('f52c9d1a-bae3-4d2f-9022-49eac431f869', 'cleanup', '08a23734-adf2-4af6-8325-a41d27d5f4f4', 1798404603210985, '2026-12-27 21:50:03.21+00', '2026-12-27 20:50:03.21+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('dcde981b-c80a-44fc-aaae-8adca720e467', 'report:7', 'bd7e69ba-41f1-413e-a95b-68dd3297cfd7', 1798404602946973, '2026-12-27 21:00:02.946+00', '2026-12-27 20:50:02.946+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.lines VALUES ('dcde981b-c80a-44fc-aaae-8adca720e467', 'report:7', '\x01000001e736b25d427a2b9455277000000000033761643830653232613161303538636200427a2b945de4200043198e8ed693d564e736b25d00006366366333356237643237613861613700427a2b945e10300043198e8ed6bee6ece736b25d00006234666331353139356466623831383200427a2b945e3bf00043198e8ed6e999b4e736b25d0000', '2026-12-27 20:52:39.975+00');
INSERT INTO gateway_locks.migrations VALUES (1, '2026-12-27 20:49:59.381537+00');
INSERT INTO gateway_locks.projects VALUES ('64b51436-afdb-4c1e-8310-b59baf4800e9', 1798404602968738, 1, '2026-12-27 20:50:01.995546+00', '2026-12-27 20:50:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff0000', 1798404649658987, 0, '2026-12-27 20:50:48.675775+00', '2026-12-27 20:50:00+00', 12, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('f52c9d1a-bae3-4d2f-9022-49eac431f869', 1798404640678148, 1, '2026-12-27 20:50:57.20115+00', '2026-12-27 20:50:00+00', 5, 0, '2026-12-27 20:50:00+00', 1, 0);
INSERT INTO gateway_locks.projects VALUES ('dcde981b-c80a-44fc-aaae-8adca720e467', 1798404603045986, 4, '2026-12-27 20:50:57.224946+00', '2026-12-27 20:50:00+00', 9, 0, '2026-12-27 20:50:00+00', 0, 0);
INSERT INTO gateway_registry.changes VALUES (1, 'e592cada-c445-488d-8c62-81582634fe5c', '2026-12-27 20:50:01.534+00', '05acf2f2-db15-4ce3-810d-9e0a872484fd', 'signup-1', 'b5e05932-05b8-4aaa-a8d2-0241392b4ca2', '', '{"billing_day":17,"burst":20,"name":"acme","plan":"pro","requests_per_minute":600,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (2, 'a48a8945-02d8-4209-9a4c-c097afd714a6', '2026-12-27 20:50:01.645+00', '68417540-2938-487a-8d95-01af96a42aaa', 'signup-1', 'b5e05932-05b8-4aaa-a8d2-0241392b4ca2', 'key_3c3705500f32fefa', '{"sha256":"3c3705500f32fefa375e4b1a270ff9fecea9a528b79d5965a88bcab71a781fdb","label":"server","last_four":"****","role":"service_role","permissions":["orders","locks.manage"]}');
INSERT INTO gateway_registry.changes VALUES (3, '0b187fac-80e5-4386-8012-38c6bc8ba8c2', '2026-12-27 20:50:01.694+00', '9b1f8dc1-e30d-4042-b487-28b6f1f1bf09', 'signup-1', 'b5e05932-05b8-4aaa-a8d2-0241392b4ca2', 'key_87bbdc53752ec7e8', '{"sha256":"87bbdc53752ec7e8281f2b2c218e9e3ff0fb38017ee796bfe415e7474faccd04","last_four":"****","role":"anon","expires_at":"2112-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (4, 'ba344132-c3b4-493c-8384-550c395d105b', '2026-12-27 20:50:01.743+00', '372fc4f9-9e3c-4c76-a474-0ea79b710470', 'signup-1', 'b5e05932-05b8-4aaa-a8d2-0241392b4ca2', 'key_6be7012ba2a3445b', '{"sha256":"6be7012ba2a3445bc299e9d477db4b9569a833cc266c04a3350a14d16f3b98ef","label":"leaked","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (5, 'd608ff3e-46ec-48aa-93ec-1879edde22be', '2026-12-27 20:50:01.764+00', 'abb2fa70-1d5a-45b1-9938-aef6186284ae', 'signup-1', 'b5e05932-05b8-4aaa-a8d2-0241392b4ca2', 'key_6be7012ba2a3445b', '{"sha256":"6be7012ba2a3445bc299e9d477db4b9569a833cc266c04a3350a14d16f3b98ef","label":"leaked","last_four":"****","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (6, 'd8124ebb-4219-4928-ac88-e667c27793d0', '2026-12-27 20:50:01.805+00', '7848f0f7-326b-4292-8d29-ebdf09f26d8b', 'signup-1', 'b5e05932-05b8-4aaa-a8d2-0241392b4ca2', 'key_f2514672f61cb2b4', '{"sha256":"f2514672f61cb2b4d9dfd1a70182d311c656f892af79bcaab3406ea8de1d1af8","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (7, '365f61c6-5359-411f-a72c-17a36547475b', '2026-12-27 20:50:01.875+00', '74d92d73-7bec-4b22-80c4-266c4856a5c6', 'signup-1', 'b5e05932-05b8-4aaa-a8d2-0241392b4ca2', 'key_f2514672f61cb2b4', '{"sha256":"f2514672f61cb2b4d9dfd1a70182d311c656f892af79bcaab3406ea8de1d1af8","last_four":"****","role":"service_role","expires_at":"2020-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (8, '9e29cdc8-4a8f-4022-bc7c-3ac93aea4ef7', '2026-12-27 20:50:01.93+00', 'a930808c-8275-4f58-a2f3-1928b27da7e1', 'signup-1', 'b5e05932-05b8-4aaa-a8d2-0241392b4ca2', 'key_fa7b49ec4ca91b9d', '{"sha256":"fa7b49ec4ca91b9d2e09727c4a1a77b81c1ff93ead8cc5558c94456d35ca637b","last_four":"arFl","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (9, '8e0d4626-c656-4e66-b2db-a69673e1a84f', '2026-12-27 20:50:01.962+00', '98e9c976-5535-493c-92c5-c9c52a984907', 'signup-1', 'b5e05932-05b8-4aaa-a8d2-0241392b4ca2', 'key_0f53b0908fe105db', '{"sha256":"0f53b0908fe105db3ea988e966f901dcb106d8dfed38a597b5d9e1ebcfc2023a","last_four":"vehl","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (10, 'eecb78b9-54a6-48fd-acae-52fa47c06bbd', '2026-12-27 20:50:01.984+00', '82f6dabf-75e4-49ee-b8a1-0693669692ae', 'signup-1', 'b5e05932-05b8-4aaa-a8d2-0241392b4ca2', 'key_0f53b0908fe105db', '{"sha256":"0f53b0908fe105db3ea988e966f901dcb106d8dfed38a597b5d9e1ebcfc2023a","last_four":"vehl","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (11, '4a14258e-3eec-4d4b-b9fb-01826def916b', '2026-12-27 20:50:02.031+00', 'b10f998d-a112-47b5-9c48-879d54f98eed', 'signup-1', 'b5e05932-05b8-4aaa-a8d2-0241392b4ca2', 'deploy-1', '{"revoked":true,"signed":true}');
INSERT INTO gateway_registry.changes VALUES (12, '530ac746-8289-4bc7-9601-b11ed5056e69', '2026-12-27 20:50:02.058+00', '16746b23-d9a8-4050-87bb-303f5d64c920', 'signup-1', '51abb555-5e4a-418c-9cc8-ea0eb8dbdf22', '', '{"name":"gone","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (13, '7c87c3df-4a59-46a5-9ddd-4556bc92551a', '2026-12-27 20:50:02.071+00', '153b6032-b2f9-4777-b0a6-d485dfc54019', 'signup-1', '51abb555-5e4a-418c-9cc8-ea0eb8dbdf22', 'key_6b1d92f5fc5833e1', '{"sha256":"6b1d92f5fc5833e15220fa1bdded9713d5d9d3d83a700408beacdc9ba90ffa32","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (14, '73e248a3-6a36-4fa9-9c40-3413ac8e90e4', '2026-12-27 20:50:02.102+00', 'dff2ecc8-6971-4d19-91cf-d97cefc3f26e', 'signup-1', '51abb555-5e4a-418c-9cc8-ea0eb8dbdf22', '', '{"name":"gone","removed":true,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (15, '69223da4-63e8-48e2-b7ea-9bcc64d48c28', '2026-12-27 20:50:02.102+00', 'dff2ecc8-6971-4d19-91cf-d97cefc3f26e', 'signup-1', '51abb555-5e4a-418c-9cc8-ea0eb8dbdf22', 'key_6b1d92f5fc5833e1', '{"sha256":"6b1d92f5fc5833e15220fa1bdded9713d5d9d3d83a700408beacdc9ba90ffa32","last_four":"****","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (16, '7d801d7b-909f-4b7b-9716-bbabecd7c376', '2026-12-27 20:50:02.167+00', 'c9370132-3f2e-429d-a2db-4926f92238b4', 'signup-1', '93249047-5178-4921-8392-52afdee28707', '', '{"name":"unpaid","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (17, '751386ce-2183-4c09-9586-68ad57cf93ac', '2026-12-27 20:50:02.214+00', 'd64431d0-a971-4ea3-bedb-432a7f893987', 'signup-1', '93249047-5178-4921-8392-52afdee28707', 'key_1eebf5902b55d670', '{"sha256":"1eebf5902b55d670722b93859396ebab112295adbfe7e9553589e21c8e08e269","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (18, '4927c6fe-e50b-4dd3-b75b-9c85b404e2aa', '2026-12-27 20:50:02.24+00', 'b1cb5f7a-837a-4cef-8899-21181b9e7863', 'signup-1', '93249047-5178-4921-8392-52afdee28707', '', '{"name":"unpaid","suspended":"fully"}');
INSERT INTO gateway_registry.changes VALUES (19, '67580b4b-6d09-4252-9bde-9cfee230e8da', '2026-12-27 20:50:02.484+00', '96edd9e4-7fe0-46a0-aa4c-9d3189b8d44e', 'signup-1', 'f1c8373a-c291-5b10-a243-46efb5b94abc', '', '{"name":"Globex Café","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (20, '6f3de894-bd72-4bd1-b3a8-317bebd7058c', '2026-12-27 20:50:02.514+00', 'e75d180f-89d1-4983-9769-37b6143cd6f1', 'signup-1', 'f1c8373a-c291-5b10-a243-46efb5b94abc', 'key_472e8ab37a62f45b', '{"sha256":"472e8ab37a62f45bb823a8f07b44d4e0fed966ebb78217bbea9a3d5c13728c42","label":"one","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (21, '712e3f4d-2ae7-45f8-9520-3caf82d4eabe', '2026-12-27 20:50:02.522+00', '35128e70-a425-4578-b180-b5c41323affb', 'signup-1', 'f1c8373a-c291-5b10-a243-46efb5b94abc', 'key_4139c0526433b9a2', '{"sha256":"4139c0526433b9a2db53a5587f8b554bc1530122a41e4988e1e5d72666eec6cc","label":"two","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (22, 'cda27779-2ac6-49cd-a62c-93c6bd6ae9b0', '2026-12-27 20:50:02.674+00', '6ff8868a-e250-4cdf-b1ff-011aa5eb95af', 'signup-1', 'f1c8373a-c291-5b10-a243-46efb5b94abc', 'key_4139c0526433b9a2', '{"sha256":"4139c0526433b9a2db53a5587f8b554bc1530122a41e4988e1e5d72666eec6cc","label":"two","last_four":"****","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.migrations VALUES (1, '2026-12-27 20:49:59.647571+00');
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
