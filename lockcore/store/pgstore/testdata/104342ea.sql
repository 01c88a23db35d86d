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
INSERT INTO gateway_audit.additions VALUES ('history', 1, '2026-12-30 11:20:53.409851+00');
INSERT INTO gateway_audit.additions VALUES ('history', 2, '2026-12-30 11:20:53.409851+00');
INSERT INTO gateway_audit.additions VALUES ('lists', 1, '2026-12-30 11:20:53.409851+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 1, '2026-12-30 11:20:53.409851+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 2, '2026-12-30 11:20:53.409851+00');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'store', 'origin', '{"began":"2026-12-30T11:20:53.63911364Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '2f82d90e-852e-4d76-a11c-26e7cb088d70', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-30T11:20:54.303Z","last_used":"2026-12-30T11:20:54.717Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'ef869d78-046d-457f-92f5-a5dda90f72c4', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-30T11:20:54.352Z","last_used":"2026-12-30T11:20:54.867Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'e3eb1861-c744-48c0-a0c8-c2f61be55d7b', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-30T11:20:54.435Z","last_used":"2026-12-30T11:20:54.869Z"}');
INSERT INTO gateway_audit.lists VALUES ('admitted', 'all', 'credentials', '[{"project_id":"462a04a3-520a-47e1-a48c-e9e829373203","hash":"4317980759681716716","used":1798629653},{"project_id":"de36be7b-169e-4411-a4fc-453e798a6bf8","hash":"9457265035619329943","used":1798629653},{"project_id":"e3eb1861-c744-48c0-a0c8-c2f61be55d7b","hash":"11527110460175466992","used":1798629653},{"project_id":"2f82d90e-852e-4d76-a11c-26e7cb088d70","hash":"13561230922490974846","used":1798629653,"public":true},{"project_id":"2f82d90e-852e-4d76-a11c-26e7cb088d70","hash":"14279606832540094116","used":1798629653},{"project_id":"ef869d78-046d-457f-92f5-a5dda90f72c4","hash":"14509849032423300237","used":1798629653}]');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'gateway', '2YNC25PBUXTAM3D23D47PGRT4C', '{"gateway":"vm-2526","reported":"2026-12-30T11:21:53.387348872Z","written":"2026-12-30T11:21:53.386497624Z"}');
INSERT INTO gateway_audit.lists VALUES ('gateways', 'all', '7YAKTXB4T6DRVT2SCUNSVITOEG', '{"name":"vm-2526","version":"104342ea","policy_version":"5a833ee30367","warnings":["GATEWAY_AUDIT_REQUIRED: it refuses renewals while the audit log fails, so holders lose their locks; remove it, because GATEWAY_AUDIT_STRICT already grants no lock without a line"],"problem_count":0,"failing_instances":[],"failing_issuers":[],"problems":[],"secret_fingerprints":["2d0205ac"],"registry_change":15,"open_streams":1,"started_at":"2026-12-30T11:20:53.632Z","reported_at":"2026-12-30T11:21:55.635Z","uptime_seconds":62,"silent":false,"has_usage_heartbeat":true}');
INSERT INTO gateway_audit.lists VALUES ('registry_receipts', 'all', 'receipts', '{"receipts":[{"number":15,"stamp":"08879241-7f49-41df-a5cb-534fa668580d","time":"2026-12-30T11:20:54.237Z"}]}');
INSERT INTO gateway_audit.lists VALUES ('jobs', 'e3eb1861-c744-48c0-a0c8-c2f61be55d7b', 'backup', '{"first_attempt":"2026-12-30T11:20:54.436Z","overdue_seconds":129600,"overdue_set":"2026-12-30T11:20:54.443Z","last_failure":{"worker":"cron-3 pid 4711","started_at":"2026-12-30T11:20:54.436Z","ended_at":"2026-12-30T11:20:54.443Z","reason":"exit code 1","duration_seconds":0.007},"start":{"started_at":"2026-12-30T11:20:54.436Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', 'e3eb1861-c744-48c0-a0c8-c2f61be55d7b', 'cleanup', '{"first_attempt":"2026-12-30T11:20:54.452Z","overdue_seconds":129600,"overdue_set":"2026-12-30T11:20:54.452Z","start":{"started_at":"2026-12-30T11:20:54.452Z","worker":"cron-3 pid 4711","owner":"51780cf6f605b4de","expires_at":"2026-12-30T12:20:54.452Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '2f82d90e-852e-4d76-a11c-26e7cb088d70', 'nightly', '{"first_attempt":"2026-12-30T11:20:54.379Z","overdue_seconds":129600,"overdue_set":"2026-12-30T11:20:54.401Z","last_success":{"worker":"cron-3 pid 4711","started_at":"2026-12-30T11:20:54.379Z","ended_at":"2026-12-30T11:20:54.401Z","duration_seconds":0.022},"period_seconds":43200,"start":{"started_at":"2026-12-30T11:20:54.379Z"}}');
INSERT INTO gateway_audit.lists VALUES ('keys', '2f82d90e-852e-4d76-a11c-26e7cb088d70', 'website', '{"role":"anon","first_used":"2026-12-30T11:20:54.47Z","last_used":"2026-12-30T11:20:54.619Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '2f82d90e-852e-4d76-a11c-26e7cb088d70', 'leaked', '{"role":"service_role","permissions":["*"],"revoked":true,"first_used":"2026-12-30T11:20:54.72Z","last_used":"2026-12-30T11:20:54.72Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'de36be7b-169e-4411-a4fc-453e798a6bf8', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-30T11:20:54.92Z","last_used":"2026-12-30T11:20:55.102Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '462a04a3-520a-47e1-a48c-e9e829373203', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-30T11:20:56.234Z","last_used":"2026-12-30T11:20:57.453Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'a43258c9-e725-4050-a762-4284769a9ee5', 'signup-1', '{"role":"service_role","permissions":["registry.manage"],"first_used":"2026-12-30T11:20:53.897Z","last_used":"2026-12-30T11:20:54.263Z"}');
INSERT INTO gateway_audit.migrations VALUES (1, '2026-12-30 11:20:53.409851+00');
INSERT INTO gateway_audit.notes VALUES ('inherited', '32');
INSERT INTO gateway_audit.notes VALUES ('unindexed', '1798629653658163');
INSERT INTO gateway_audit.notes VALUES ('gateway:UBUAZV5GWCLZOEGUY5UPWKEHUT:ids', '54 1798629712140962 1798629724135069 vm-2526');
INSERT INTO gateway_audit.records VALUES (1798629654131761, 'forwarded:1', '\x28b52ffd6501290b7d0f0092645c1d4035c0013c2403804bef6fa466098e6ccf21c96eb227dbd893ed2c0102988b9c19795c50607c82de6de666e51f22d99ca23bb99621ac4cda5a26a3e7f7fff00c71fb5d6392bd3fc7ec1e23143410381edf9ddff932d9dfe592d2dfd0b326d59a24b4dd2ece485b9a16e7f13d1b55084ff00b1d72a1e49ca462bc648f67121345b8aece4f9ae5cc7205cf83c74f081c341c241c181c573a629ee2b8698e5a3b6175a1339b84ce466f9a33971d0f31cb6ebcbeaa5593341a634fa6b250b13484c961d6211f2268ac5a8a55482a623a4431f978c8cf297479928c1b290d024fb1c26a644fc3e3270418147673b794bd2fb14fe37a4991fb1bea0422493b0f3d17730a71001f017b7a54d161482185f09917826cdcc5e859abed437cb8a9309320ce9a1263cc3a474043c061c12363434322e2338c30382c222434f4df8b2f675fd22d172aad243d7e7288d6c32c86abe9ec8da00ed40d983514d219ad9da28ac9392e4ab94953ef25310444525739cfc7022f200063204a1e60165074b3b2120d0ad461f1fd59ec5e68114a16284e362f96541a62a11428529c352f99a511b92fd9c146906851a03837efcf224f999bbdd09f5a9ef2ccbc7f16416e5d5fcf60440e2f50878b8f8f0ee97170bab882cbee1a10ce93b0f9ca44008799c5f1608b3851e39e84ce836a1e64d4692bd5b71552');
INSERT INTO gateway_audit.records VALUES (-261831364152636, 'forwarded:1', '\xe2d0ef9983f6b106aacf13');
INSERT INTO gateway_audit.records VALUES (-256224442686948, 'forwarded:1', '\xe2d0ef9983f6b106aacf13');
INSERT INTO gateway_audit.records VALUES (-225930842259610, 'forwarded:1', '\xe2d0ef9983f6b106aacf13');
INSERT INTO gateway_audit.records VALUES (-218772275032855, 'forwarded:1', '\xe2d0ef9983f6b106aacf13');
INSERT INTO gateway_audit.records VALUES (-218585619784216, 'forwarded:1', '\xe2d0ef9983f6b106aacf13');
INSERT INTO gateway_audit.records VALUES (-179306915240151, 'forwarded:1', '\xe2d0ef9983f6b106aacf13');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xe2d0ef9983f6b106aacf13');
INSERT INTO gateway_audit.records VALUES (-153613869794233, 'forwarded:1', '\xe2d0ef9983f6b106aacf13');
INSERT INTO gateway_audit.records VALUES (-54306616354654, 'forwarded:1', '\xe2d0ef9983f6b106aacf13');
INSERT INTO gateway_audit.records VALUES (-21153902359264, 'forwarded:1', '\xe2d0ef9983f6b106aacf13');
INSERT INTO gateway_audit.records VALUES (1798629654296062, 'forwarded:1', '\x28b52ffd6501850d051300f2ac6d1e4013610764211daf088788e899ef9a32044748b29becd2e2775534267001cceec034f44041204c36ff25deef62df5b7a19fdaf4358ab386a9546e5b0123d6d2765139fb1a7ead45e96aa65f0bcce75aaa5c4b66c686c96942ee5b990ad3b26655fb4700f4b8dd1374b3e7698715ebba342b8afa8295f193152658d9616c3b5c5fc25e66d77d866f3292ef2f77b49a4cfc557481951ad6d838ae89d7ed43374e8211434102c30e3fa75a2a1744827cc94b4ca6ba9648e1622d63afea87dc8f7397e2d59930f0dfd7467a274a89c9314c2a485b9a48c9c2b69bdefc04bf427dda7cddb32bfa41899d6664945dad02661d4b54634fc44f99ca979b34ef2afd6a3d54fbe322ff1f4514b87db41c341c28101f261be3df9ef4d8a47ced5952e7589b5d01653c9f7106b6a7b87de4303490830289c1fab6be7697d2585b9bdf8a452f949ab8fc17a3576ce1f60238071b12632ce610e7334baa643f3cc1c956298f72b152795fc5a6b6bca131a5b5b818780c38286c5c523e201595c5560503c443c16a127cfad8e5ac84dcad6b4161bd51b5f4c259de79b9fe7d01d301cb86bb02cbce236445ccb1bc35b5eba54bad43a7e4cddd9c77b0f4120006320521a302b7417722ed713a98142b95461f8bb7370f2a9529c9b77c0a772c74fc433cf3c41852a047fb7ead42bb8e3ed3483ec948102c5b979f77b16371c2c12d4f1d60ad461f1fda926635f12ac5087c40792a6efb7430316a8c313dffb39b58eff1ed684a4a288e2d4bc3f4b3011f09f43d7b7331881c30b14e7cde3a3437a1c9c0eaee0dedd86aa7c12d65df90de030b3381e2c1127eadc93f03ca8e641465db402f5f5613a');
INSERT INTO gateway_audit.records VALUES (-248827715129799, 'forwarded:1', '\xfcd7839a83f6b106e8f70e');
INSERT INTO gateway_audit.records VALUES (-218585619784216, 'forwarded:1', '\xfcd7839a83f6b106e8f70e');
INSERT INTO gateway_audit.records VALUES (-212778110275583, 'forwarded:1', '\xfcd7839a83f6b106e8f70e');
INSERT INTO gateway_audit.records VALUES (-200589563417253, 'forwarded:1', '\xfcd7839a83f6b106e8f70e');
INSERT INTO gateway_audit.records VALUES (-192722166163091, 'forwarded:1', '\xfcd7839a83f6b106e8f70e');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xfcd7839a83f6b106e8f70e');
INSERT INTO gateway_audit.records VALUES (-129825753626510, 'forwarded:1', '\xfcd7839a83f6b106e8f70e');
INSERT INTO gateway_audit.records VALUES (-67355148329918, 'forwarded:1', '\xfcd7839a83f6b106e8f70e');
INSERT INTO gateway_audit.records VALUES (-55970932289502, 'forwarded:1', '\xfcd7839a83f6b106e8f70e');
INSERT INTO gateway_audit.records VALUES (-25783503850478, 'forwarded:1', '\xfcd7839a83f6b106e8f70e');
INSERT INTO gateway_audit.records VALUES (-17198810644164, 'forwarded:1', '\xfcd7839a83f6b106e8f70e');
INSERT INTO gateway_audit.records VALUES (-2068154162046, 'forwarded:1', '\xfcd7839a83f6b106e8f70e');
INSERT INTO gateway_audit.records VALUES (1798629654362960, 'ownership:1', '\x28b52ffd6501d807250d00929c461a700b701c22bf1b8080ba5302ce4741e825d94d769270a0a0aa61da5850696e92a6661ea4ac0c752f678607ba6da136fed3982cd65336715e9186f75bb990d546454b24d4e746457d98d8185205e7ad94e936caf1645c565c5de1218ab70b516f3dcdb6fcbf7ad22218120a0b24d165b7ba4615b55e1e5de638ece92d9cf6e2c93ed67f71790bababa3d963ac23ddddbae2e58b6106d79323dd050608dab947d7fb9d48fb973d04b7c78881e3f53c47122b77800701b5b44168a8820a2ad60cb1482b23453a4c6d53ee25c5aac580375808b8495048787b2e49c6bcc32da5030972905070a07d663a7c89da789531ba8f432c7908f51b17b36eaea32b301164882a02bab11a4556524cfe7e3e47169eb3c279b238071632db05372000030821201f30b5c3226df2a9d4b80478a644c3392e4eee844701618601428d8666f02e97abc3064f78409939be777812e74288982bf3341e98da8c79b91b18b0da61b024968209ce669a37690445e2e08b7275c87186e0c073802b8f550be494a831710c231ecf4dac26d2950f1c5c68c3389f32713d0a890a1c89f01ea61a1c64d41d2bdbd0f854');
INSERT INTO gateway_audit.records VALUES (-254752825304857, 'ownership:1', '\xa0ed8b9a83f6b106b29804');
INSERT INTO gateway_audit.records VALUES (-249812167829294, 'ownership:1', '\xa0ed8b9a83f6b106b29804');
INSERT INTO gateway_audit.records VALUES (-241546176994240, 'ownership:1', '\xa0ed8b9a83f6b106b29804');
INSERT INTO gateway_audit.records VALUES (-216346320712172, 'ownership:1', '\xa0ed8b9a83f6b106b29804');
INSERT INTO gateway_audit.records VALUES (-212160554761325, 'ownership:1', '\xa0ed8b9a83f6b106b29804');
INSERT INTO gateway_audit.records VALUES (-181393549045777, 'ownership:1', '\xa0ed8b9a83f6b106b29804');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xa0ed8b9a83f6b106b29804');
INSERT INTO gateway_audit.records VALUES (-158097713921689, 'ownership:1', '\xa0ed8b9a83f6b106b29804');
INSERT INTO gateway_audit.records VALUES (-136261670118161, 'ownership:1', '\xa0ed8b9a83f6b106b29804');
INSERT INTO gateway_audit.records VALUES (-117950476015622, 'ownership:1', '\xa0ed8b9a83f6b106b29804');
INSERT INTO gateway_audit.records VALUES (-88897533945840, 'ownership:1', '\xa0ed8b9a83f6b106b29804');
INSERT INTO gateway_audit.records VALUES (1798629654371616, 'unchanged:1', '\x28b52ffd450001da004d0600d2cb231d8029e9e45fb8fe2d2cf69736592225830b96954de14aa2b10d418d7b02000d46e249fb4182a1158611602c2a9642e18a152b8cac5a129313a07624e1493ba6ed1de72115241c4c212c10c4fb8eaa6714adf94cc40d90c54222e4b7d32969973e9e7ad6acb46975703a7bbc1bd4a3c66b4a2ac210712760a6f06acfff49c817bb4fe1615d7f9b8518b1d00062ecc312004c64c8780f0ebc9cf6ae1532c4e5a5ce31e920f8c4e0e23530e28554a5c403ed1adbdb2188eba285a8cb3d09771e54db838cba65053fa27e84');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xc0f48c9a83f6b10600');
INSERT INTO gateway_audit.records VALUES (-136261670118161, 'unchanged:1', '\xc0f48c9a83f6b10600');
INSERT INTO gateway_audit.records VALUES (-96855142720685, 'unchanged:1', '\xc0f48c9a83f6b10600');
INSERT INTO gateway_audit.records VALUES (-66826472849935, 'unchanged:1', '\xc0f48c9a83f6b10600');
INSERT INTO gateway_audit.records VALUES (1798629654467304, 'ownership:1', '\x28b52ffd65019c09dd0f00f2e0541e606be8b06e9b16bad38051fc44080b4005819b96914d6e3eb61d82978008ac86ec259a3bae1a27ee273d6b9c7082accb6dc33c03a17b2fe272fad27ee6383195a4d365ab5af9a9eb327db2a79d1d29588cb1300973a23aaa596489f2e9bd549fc72b3d6a69395f294df22d9f7e885eef712aa73242988bf838a6394951684040e69c9276ff1c2788aa919932d45aaa05d571dff9fc2d5dd236f56492982f16f3a6fea4ae848d56f1b76a637011f276457815d1103b8e838440227dfa47a86121a14830301a16fe41701c07eea958dcff926b72a6709294f67ba5272db3dec507ddf96d808804e36225381c628821053d17b9d3436d2fa9cb8edc5ed8ef8a06a485424056c3f1406a0613648c231a93b221180c06058bc6e3111e8e072ba9db0e2acf58e8ce1497a4f5b85d6f9eb013e44367ef9288aec2507137605978c5f9253f3976c12ebdec4a3b5ac949a8dafa98c4164220f0e206ac0c686096c72b8278b022037acc6e080b45088d33e6a435c40e15e217e89493e6dda91d392f48b64b3c041f19f10185148ef0014aca89e6dd82538d4cdcd4b20059501a2ab99060942414c7053ce99d0f89ef9c1a878506d4ecb10ce00f0bde3292760cb0a5a49c681e0674c8420e0ec15c31f0b805c6d17fc01aa7ca05f7bc7a5cd0cf7cfa270135e9aa780e6a616c711d2d442df7247c1e54eb4146ddb102854b8ed4');
INSERT INTO gateway_audit.records VALUES (-261965862144859, 'ownership:1', '\xd0cb989a83f6b106f8af09');
INSERT INTO gateway_audit.records VALUES (-256700508613148, 'ownership:1', '\xd0cb989a83f6b106f8af09');
INSERT INTO gateway_audit.records VALUES (-254752825304857, 'ownership:1', '\xd0cb989a83f6b106f8af09');
INSERT INTO gateway_audit.records VALUES (-214001491183866, 'ownership:1', '\xd0cb989a83f6b106f8af09');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xd0cb989a83f6b106f8af09');
INSERT INTO gateway_audit.records VALUES (-165760613448005, 'ownership:1', '\xd0cb989a83f6b106f8af09');
INSERT INTO gateway_audit.records VALUES (-157647515998221, 'ownership:1', '\xd0cb989a83f6b106f8af09');
INSERT INTO gateway_audit.records VALUES (-108454170629986, 'ownership:1', '\xd0cb989a83f6b106f8af09');
INSERT INTO gateway_audit.records VALUES (-87566553985288, 'ownership:1', '\xd0cb989a83f6b106f8af09');
INSERT INTO gateway_audit.records VALUES (-78456750311140, 'ownership:1', '\xd0cb989a83f6b106f8af09');
INSERT INTO gateway_audit.records VALUES (-14039951491198, 'ownership:1', '\xd0cb989a83f6b106f8af09');
INSERT INTO gateway_audit.records VALUES (1798629654430767, 'unchanged:1', '\x28b52ffd4500010c01b5060022cc2520504bdb0030311a7f5a62c260a4a45fa533331898444949728e371e3833e9b006000f019b282f81e1060d9a94e7acf9f7e42a3daaa2e55cc52971d48104a763345bdab12c08187f52a3170ac6b944698b254a1b0784c5a06091f4c15a63074d69c0d44a21b212dbbcf51fb7a9f55822750cb9532932e9395f8d220426e227c073f95bde45a4e8487d1da2cda7eb7a9dc8ef0a5e44080714000dc4c10f08ae068871020407fd1a0048cce20ddcd7abef35af54a2cba673e05e5a87357aa82e475357ceb16e5468badc4370e741b53dc8a85b56767cb68a');
INSERT INTO gateway_audit.records VALUES (-254752825304857, 'unchanged:1', '\xde90949a83f6b10600');
INSERT INTO gateway_audit.records VALUES (-208361362748918, 'unchanged:1', '\xde90949a83f6b10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xde90949a83f6b10600');
INSERT INTO gateway_audit.records VALUES (-116538333596008, 'unchanged:1', '\xde90949a83f6b10600');
INSERT INTO gateway_audit.records VALUES (1798629654626748, 'forwarded:1', '\x28b52ffd6501f605bd0b00a2563d1e604bd801b06e63b082a804ca164a5418820e7cb2dbe12a83c6150016dc0986c379844225201608854a244e32549bec2ba57014a9d8a8e78e9b7987db983d4a19bb724b753535e9ed12f275e97027e15e245a8ceee5e69aff72b855d9ff34ce47c6e76a298f6dfffb5c4a7726859b984ca3c7dd7e18655aed69fe4c156c434e6abcf86d715a88eb001e8c2386b44042b190084e80598287b130406c9a340306472698050f0f63a150c089a807922347385140119c84038483a3140a1648351c7ff7a1c46ad312e2b1e5575369dad4f967af2c7cae7dac44cd7179200e5cb144db3e0b2d42f98f6b57961b3aabb6aed076ed7bc1142c00bc8ba106c0cc74651678255361291e66cd1d579a07b13f6f1c36132104a843203ec0d41e5ea7029c8d012509224178cd67e07526c0d9185091d090c1db3ff31ab8b60c6431c324f7c01a04605cae10b79fe2ca21432e9146ec11715f891739ceea3121853111933019c1e976e4753f43d4e59e843b0faaed4146ddb2026872ec7a');
INSERT INTO gateway_audit.records VALUES (-254752825304857, 'forwarded:1', '\xf886ac9a83f6b106c8b010');
INSERT INTO gateway_audit.records VALUES (-215068349689757, 'forwarded:1', '\xf886ac9a83f6b106c8b010');
INSERT INTO gateway_audit.records VALUES (-204499870889732, 'forwarded:1', '\xf886ac9a83f6b106c8b010');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xf886ac9a83f6b106c8b010');
INSERT INTO gateway_audit.records VALUES (-57716942973623, 'forwarded:1', '\xf886ac9a83f6b106c8b010');
INSERT INTO gateway_audit.records VALUES (-4478181423561, 'forwarded:1', '\xf886ac9a83f6b106c8b010');
INSERT INTO gateway_audit.records VALUES (1798629654884722, 'forwarded:1', '\x28b52ffd6501610fbd180072f48520406dd801b0e30cf20878d1c15e6aca8f0573c0904d769b23f19b23aacac9cd0100138da4011911ed55440f0fb1527d74bb3059a772aca44ecbe464b77de8cdada69e6f1e4d98dd7adcc6e9c8de94b4a31659329e9a5132d427498d496ed3bc8c094d2aee1ab5bb45a6ce69e6521b237fb37957478af721678cb2f3b55ffb6294996a93223bafda9a374d2d5ee6cf051574d78ae4662389b806b9fd984bfbb14ae7ccc5d4426d67392dcb5a5baa547aa5d6707ef9a21cfd93397b541ac4ac66a12f949f4ef25008fc274bb150301c850685c09e2385f7903377038ee455d2c884bc8a1fa5f4982e745bac696ab358b3f2edf57a050d263e3a2aff225f6c8c8a5b5a286d51bbb9ef22d38c881405a23ea1f1f04980e34004447c42808381f00858a87f347c4a27e0d120502c140c0dc7f944829134101e0e87c1e18afa84f30a9aa5a8167c4cea8ad32f654c17bbb1f2b4b38eedb197a3858a88a30c926f3070b839a4a8ffc74930fb90b3f9d8f1368d32ebe8187ab6ddf2b4dba3a68f16d339d746349d915555609ce5ad061b39a54d6a0e32ba90a55fb7623e4d4f59cb569b7611c084e28ed31e9f90180f03454114e90185c4211d1c01cd44f0160ac782c1a2a22d3c683682a7596ea1703c188c77b938a4200561bc813f380dc927240d88c2aabba0c4bf68e9eed8b24a7bd4b62faeb017665ee2352e92ba28b8b82b28c6f06cafd3aa7383caa3a1bb63be256da1b54c5f0dc2d4016420c0420800d038810b639ab668741607809c76cc47a7635ac171accb040c4c9f1e27cd97b619b2460f20c943f3c97a32dd5112a3a8bb056da34248f40a37cf9eda4e15670e151ca943c4e73e8394da4f1d671e2a0b0552e07c38e2c3cae4df7e32188987c19f0f22eeae473cca09a48f99b3e6d3ea0c46b1066d5593b4abbb681d0dab69f11267cd83778348f5607b2ec036536f130f21b1e3813a0899db182a11a74d402575b8f8becda0adfda9e10c7c249325404c5281e2ac79d8d7a9c471ee66e2ab1dd8b71dc952c332c581d5049894abc7fb45ae1c7272908e109cb8b68b178166d559a4688698923d825c8f0a51e79e84cc836a1c64d4552b4dc1ce04');
INSERT INTO gateway_audit.records VALUES (-258750968698447, 'forwarded:1', '\xe4c5cb9a83f6b106d2e01d');
INSERT INTO gateway_audit.records VALUES (-254752825304857, 'forwarded:1', '\xe4c5cb9a83f6b106d2e01d');
INSERT INTO gateway_audit.records VALUES (-247978977047097, 'forwarded:1', '\xe4c5cb9a83f6b106d2e01d');
INSERT INTO gateway_audit.records VALUES (-229817948016751, 'forwarded:1', '\xe4c5cb9a83f6b106d2e01d');
INSERT INTO gateway_audit.records VALUES (-212817537077217, 'forwarded:1', '\xe4c5cb9a83f6b106d2e01d');
INSERT INTO gateway_audit.records VALUES (-181840448727398, 'forwarded:1', '\xe4c5cb9a83f6b106d2e01d');
INSERT INTO gateway_audit.records VALUES (-172767214540305, 'forwarded:1', '\xe4c5cb9a83f6b106d2e01d');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xe4c5cb9a83f6b106d2e01d');
INSERT INTO gateway_audit.records VALUES (-160316179474765, 'forwarded:1', '\xe4c5cb9a83f6b106d2e01d');
INSERT INTO gateway_audit.records VALUES (-136261670118161, 'forwarded:1', '\xe4c5cb9a83f6b106d2e01d');
INSERT INTO gateway_audit.records VALUES (-131065455691380, 'forwarded:1', '\xe4c5cb9a83f6b106d2e01d');
INSERT INTO gateway_audit.records VALUES (-108454170629986, 'forwarded:1', '\xe4c5cb9a83f6b106d2e01d');
INSERT INTO gateway_audit.records VALUES (-101464608808314, 'forwarded:1', '\xe4c5cb9a83f6b106d2e01d');
INSERT INTO gateway_audit.records VALUES (-23850930767672, 'forwarded:1', '\xe4c5cb9a83f6b106d2e01d');
INSERT INTO gateway_audit.records VALUES (-19076633401950, 'forwarded:1', '\xe4c5cb9a83f6b106d2e01d');
INSERT INTO gateway_audit.records VALUES (1798629655068920, 'forwarded:1', '\x28b52ffd65017906cd0c00c298431e70b76d3c22f41b5b2b0efe781333ebc7d5c7f5d2a6a4a49092bdfe979b2c2a11692b8489fa86c66c4ac6a8362176df658db186aaaed7d729ee7b9c9cef53e3c50ac680605910c7388cc1d2188ec52171409cc219483c9a670ec5c18858f2bf684d6e22e355d5845837137a23aff9a7aab05bae7baebed712b3a9324e8d1897a1cc95ad78b1ead5bc2cf9a5fd978adbf1267be98c4f15f7a4e900092721462b00d118208656384bc31ce3143404730ab8092d1a4791383a392f71908d083331a171148b834ac435102594904a1c409af68ae6099a056129de6d31f5ca7b88b2ed1077ef59e3b97a6ffd6497294c29195a36521a8802492ff11abb21d29eb9fa3f25735d73ee25ebbdd5bd8f241d322080420900d61d80f489732acd43189dfcb30e30b4189416472a525e63dee5e9e61a052dcd1dc8c6f1fe0c741a9398c5414feaf8230601541b9b820830294f99d74fed4f25cee450911bf2bbfed51fb8e91a232dc6868a13eb04d884abcbfd327b0e490e93118a13d757f022e15cd690d96adb671895cc11e47a54888a7b12360faa71905177acc7f8bc87');
INSERT INTO gateway_audit.records VALUES (-261833231599015, 'forwarded:1', '\xf083e29a83f6b106facb0f');
INSERT INTO gateway_audit.records VALUES (-251214235878767, 'forwarded:1', '\xf083e29a83f6b106facb0f');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xf083e29a83f6b106facb0f');
INSERT INTO gateway_audit.records VALUES (-115391400145552, 'forwarded:1', '\xf083e29a83f6b106facb0f');
INSERT INTO gateway_audit.records VALUES (-68246792691244, 'forwarded:1', '\xf083e29a83f6b106facb0f');
INSERT INTO gateway_audit.records VALUES (-57290424238369, 'forwarded:1', '\xf083e29a83f6b106facb0f');
INSERT INTO gateway_audit.records VALUES (1798629656237159, 'forwarded:1', '\x28b52ffd450001ae02fd0900625234206049db00005b0c6c05d3b68e99a6a669430401c5687349e647745b822846e21c0ad5d1e4f31ff14dc014afacebaaad764c6d5f36de6b3c3aedc57eda446977f5272153dc8ab248ad76891139a478afffbea49133660a408381071d15906812d8401f0ca651188771d0098571580a9d7ce661202c8874f45b14ae7c50337317094c5b0a168845c4cfdc230f1e3cfc5c348c82a135cda061169482a4568b9ba23da66c5fe6eeb595f2106e48d296a4b418e1310f4207fec81440bde7a5fcb935d519e2b1e2ba866c2f49edd72b41321d032500c2cb104baf53f1ca64eae56ca666bb322cf112d3be1778d7831917bcd3631040fae2d78c08cc23bffdf7af81372fc6d02bc6caee093e08c0ba1c9b2ee2d3954d8660a6b40755649513c5e5234c5913666b6efb4c18954c4690eb4685a8cb3d09771e54db838cba65050f850911');
INSERT INTO gateway_audit.records VALUES (-261833231599015, 'forwarded:1', '\xced1f09b83f6b106a444');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xced1f09b83f6b106a444');
INSERT INTO gateway_audit.records VALUES (-136545312995142, 'forwarded:1', '\xced1f09b83f6b106a444');
INSERT INTO gateway_audit.records VALUES (-134397875273922, 'forwarded:1', '\xced1f09b83f6b106a444');
INSERT INTO gateway_audit.records VALUES (-22396630761638, 'forwarded:1', '\xced1f09b83f6b106a444');
INSERT INTO gateway_audit.records VALUES (1798629656851004, 'forwarded:1', '\x28b52ffd4500018c02b50900a211341f5067eb209417823b118a1f3722609b1a51d56253d2eecc4c07a9a84246300184457adf3ddc6811438b3196c4c85842be5c215dea316d94248d8ea23e76f8e23f61a1969b9907280f09a7e219e3bf4f626f461a8e829b88698c677e5233d270c0a978c7948b128d619402971ca031cc1e75164061492002ee58a04c18c378ab5683c17233722adfcca9f1d9b3e79ba71b401648b0200ed0367ac47a41061559c929c34feab6952297d6b52777c6ec575ac755db6ecc018bb4597d91f52ec6a41683eabf4fd5faa4aedb69e25e238fc422000d8445cac285167141facb5430f9aa703653735531eca820bc573613bd5e68920482690696e41150901a02fe00f4ea46462120e40e90b68e6125626cb9abbba720985cd184d999c432130621130b30490672dda81075b927e1ce836a7b9051b7ac3bf68c3b');
INSERT INTO gateway_audit.records VALUES (-184410079842106, 'forwarded:1', '\xf8c8bb9c83f6b106ca22');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xf8c8bb9c83f6b106ca22');
INSERT INTO gateway_audit.records VALUES (-136545312995142, 'forwarded:1', '\xf8c8bb9c83f6b106ca22');
INSERT INTO gateway_audit.records VALUES (-22396630761638, 'forwarded:1', '\xf8c8bb9c83f6b106ca22');
INSERT INTO gateway_audit.records VALUES (1798629657455053, 'forwarded:1', '\x28b52ffd4500019202cd090042d2351e6045ea10cb16c9ff69a075009bfafb05048093a6c95222c5d65c40a0e04e8382c4ca173acb8e0a8a0582309f2159de6db5e624ed7bff171b6afa08b525ef1ad346f5ed9670bd414142ebcc54fc822c3f1bd01c8aa9c34839b32410c49b8b690e96d871776649203f1b10998b7290e630078117156f0e834e3a8c80501849e121ca2f0c7318c589353180d699651e16efbadb830e3a8b773e43a27c80b22068c4bdba31fbf69a307fbabf5c1fe2a4fd1c3d56ce5aefe2e4672587d8ed02a0565e5551cad6bc1553a99525d8943bba4ad552e1aa8772ad200014849dccc20118e182000853c164aec2d94ccd5ac530a6823060d96cd72b3a4b7204349aa686807f00bdba815108f8b803a0ad635889105beee6ee2908261734617626b1cb8441c7c4824b92815a372a3c5dee35b8f3a0da1e64d42d2b9f5df4dd');
INSERT INTO gateway_audit.records VALUES (-184410079842106, 'forwarded:1', '\x9aa7859d83f6b106c824');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x9aa7859d83f6b106c824');
INSERT INTO gateway_audit.records VALUES (-136545312995142, 'forwarded:1', '\x9aa7859d83f6b106c824');
INSERT INTO gateway_audit.records VALUES (-74703545924761, 'forwarded:1', '\x9aa7859d83f6b106c824');
INSERT INTO gateway_audit.records VALUES (1798629702934920, 'ownership:1', '\x28b52ffd65011303b50700820e281c80076c009b14afd69b6145446484b5bc9f4242925a2ec2369bb9780179e3fe7c9a9b4dbccaf37526dc36c26f53c634c46bedaed752a5011202f4e5567080e3c60df3451c8778d6fff867f8ba6c14d164210d1814881d8802a522a9b9990b2f6984ea40a442111404c231a9147550d7912dbab6439b966990a12e1e4514d19f1c1e8fa7016f40143862475395089f4b7bca4abb9bb6d599c67db4de5d4dca041d000153c1c84240a0063c9b179b3990028c0c030a524ed0bc0aa24313c4c11b08ae128871080487fe1a00c6a9c105f4cbab804bf97a70b704885eba125e0e64d7c8e2ba6821ea724fc29d07d5f620a36e5901346a601d');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\x9086b5c883f6b106b4f302');
INSERT INTO gateway_audit.records VALUES (-159319553322554, 'ownership:1', '\x9086b5c883f6b106b4f302');
INSERT INTO gateway_audit.records VALUES (-108454170629986, 'ownership:1', '\x9086b5c883f6b106b4f302');
INSERT INTO gateway_audit.records VALUES (-82641223925405, 'ownership:1', '\x9086b5c883f6b106b4f302');
INSERT INTO gateway_audit.records VALUES (-78687601154542, 'ownership:1', '\x9086b5c883f6b106b4f302');
INSERT INTO gateway_audit.segments VALUES ('unchanged:1', 1798629654371616, 1798629654430767, 1569);
INSERT INTO gateway_audit.segments VALUES ('forwarded:1', 1798629653971036, 1798629657455053, 11762);
INSERT INTO gateway_audit.segments VALUES ('ownership:1', 1798629654328631, 1798629702934920, 4665);
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-30 11:00:00+00', 'de36be7b-169e-4411-a4fc-453e798a6bf8', 4, 1, 1, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-30 11:00:00+00', '462a04a3-520a-47e1-a48c-e9e829373203', 3, 0, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-30 11:00:00+00', '2f82d90e-852e-4d76-a11c-26e7cb088d70', 2, 1, 1, 6, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-30 11:00:00+00', '2f82d90e-852e-4d76-a11c-26e7cb088d70', 3, 0, 1, 0, 0, 0, 'address', '127.0.0.1');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-30 11:00:00+00', 'ef869d78-046d-457f-92f5-a5dda90f72c4', 3, 0, 1, 1, 1, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-30 11:00:00+00', 'e3eb1861-c744-48c0-a0c8-c2f61be55d7b', 1, 0, 0, 5, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-30 00:00:00+00', 'de36be7b-169e-4411-a4fc-453e798a6bf8', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-30 00:00:00+00', '462a04a3-520a-47e1-a48c-e9e829373203', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-30 00:00:00+00', '2f82d90e-852e-4d76-a11c-26e7cb088d70', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-30 00:00:00+00', 'ef869d78-046d-457f-92f5-a5dda90f72c4', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-30 00:00:00+00', 'e3eb1861-c744-48c0-a0c8-c2f61be55d7b', 1, 0, 0, 5, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-30 11:00:00+00', 'de36be7b-169e-4411-a4fc-453e798a6bf8', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-30 11:00:00+00', '462a04a3-520a-47e1-a48c-e9e829373203', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-30 11:00:00+00', '2f82d90e-852e-4d76-a11c-26e7cb088d70', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-30 11:00:00+00', 'ef869d78-046d-457f-92f5-a5dda90f72c4', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-30 11:00:00+00', 'e3eb1861-c744-48c0-a0c8-c2f61be55d7b', 1, 0, 0, 5, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', 'de36be7b-169e-4411-a4fc-453e798a6bf8', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '462a04a3-520a-47e1-a48c-e9e829373203', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '2f82d90e-852e-4d76-a11c-26e7cb088d70', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', 'ef869d78-046d-457f-92f5-a5dda90f72c4', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', 'e3eb1861-c744-48c0-a0c8-c2f61be55d7b', 1, 0, 0, 5, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_periods VALUES ('month', '2026-12-01 00:00:00+00', 16, 2, 4, 12, 1, 1200, 6);
INSERT INTO gateway_audit.usage_periods VALUES ('day', '2026-12-30 00:00:00+00', 16, 2, 4, 12, 1, 1200, 6);
INSERT INTO gateway_audit.usage_periods VALUES ('hour', '2026-12-30 11:00:00+00', 16, 2, 4, 12, 1, 2517, 6);
INSERT INTO gateway_audit.usage_writers VALUES ('AHKBEDP6C4SOKCZDZUHPYDYE24', 6, '2026-12-30 11:21:43.38804+00');
INSERT INTO gateway_locks.additions VALUES ('days', 1, '2026-12-30 11:20:53.103212+00');
INSERT INTO gateway_locks.additions VALUES ('lines', 1, '2026-12-30 11:20:53.103212+00');
INSERT INTO gateway_locks.additions VALUES ('windows', 1, '2026-12-30 11:20:53.103212+00');
INSERT INTO gateway_locks.days VALUES ('2f82d90e-852e-4d76-a11c-26e7cb088d70', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2026-12-30 00:00:00+00', 1);
INSERT INTO gateway_locks.days VALUES ('2f82d90e-852e-4d76-a11c-26e7cb088d70', 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2026-12-30 00:00:00+00', 3);
INSERT INTO gateway_locks.leases VALUES ('2f82d90e-852e-4d76-a11c-26e7cb088d70', 'KKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKK', '7ff4128a-f445-4c6b-a1cf-42c97dd9cf70', 1798629654304601, '2026-12-30 12:20:54.304+00', '2026-12-30 11:20:54.304+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('2f82d90e-852e-4d76-a11c-26e7cb088d70', 'migration', '26c9ec68-1afc-4f2c-afdc-876aacb389ef', 1798629654331483, '2027-03-30 11:20:54.331+00', '2026-12-30 11:20:54.331+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('ef869d78-046d-457f-92f5-a5dda90f72c4', 'report:7', 'df986b69-0ac0-4371-9f87-d8f20e33cb48', 1798629654356057, '2026-12-30 11:30:54.356+00', '2026-12-30 11:20:54.356+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('2f82d90e-852e-4d76-a11c-26e7cb088d70', 'nightly.done', '2b390338-5ba4-43e9-b23e-cfafb5140684', 1798629654401486, '2026-12-30 23:20:54.401+00', '2026-12-30 11:20:54.401+00', 'cron-3 pid 4711 (started 2026-12-30T11:20:54.379Z)', false);
INSERT INTO gateway_locks.leases VALUES ('e3eb1861-c744-48c0-a0c8-c2f61be55d7b', 'cleanup', 'ce59dfc7-402a-4f66-9e45-2522634af360', 1798629654452990, '2026-12-30 12:20:54.452+00', '2026-12-30 11:20:54.452+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('2f82d90e-852e-4d76-a11c-26e7cb088d70', 'report:7', 'f6e4c5c4-fa0c-436b-a671-29629fdb2270', 1798629654341978, '2026-12-30 11:30:54.341+00', '2026-12-30 11:20:54.341+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.lines VALUES ('2f82d90e-852e-4d76-a11c-26e7cb088d70', 'report:7', '\x010000019eefe52b427a2c6af7aae000000000033332653263616439666137373036343200427a2c6b0042b00043198f6071243ba09eefe52b00006331363937313062636565336631336100427a2c6b0081700043198f6071617f509eefe52b00003334643066396134363466636135383300427a2c6b00bfe00043198f60719e7adc9eefe52b0000', '2026-12-30 11:23:40.902+00');
INSERT INTO gateway_locks.migrations VALUES (1, '2026-12-30 11:20:53.103212+00');
INSERT INTO gateway_locks.projects VALUES ('ef869d78-046d-457f-92f5-a5dda90f72c4', 1798629654356057, 1, '2026-12-30 11:20:53.367954+00', '2026-12-30 11:20:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('e3eb1861-c744-48c0-a0c8-c2f61be55d7b', 1798629702902269, 1, '2026-12-30 11:21:57.963809+00', '2026-12-30 11:21:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('2f82d90e-852e-4d76-a11c-26e7cb088d70', 1798629654401486, 4, '2026-12-30 11:21:57.97162+00', '2026-12-30 11:21:00+00', 3, 0, '2026-12-30 11:20:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('de36be7b-169e-4411-a4fc-453e798a6bf8', 0, 0, '2026-12-30 11:20:54.102896+00', '1970-01-01 00:00:00+00', 0, 0, '2026-12-30 11:20:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff02d0', 1798629713382544, 0, '2026-12-30 11:21:52.384757+00', '2026-12-30 11:21:00+00', 12, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.windows VALUES ('2f82d90e-852e-4d76-a11c-26e7cb088d70', 3600, 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2026-12-30 12:00:00+00', 1);
INSERT INTO gateway_locks.windows VALUES ('2f82d90e-852e-4d76-a11c-26e7cb088d70', 3600, 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2026-12-30 12:00:00+00', 3);
INSERT INTO gateway_locks.windows VALUES ('de36be7b-169e-4411-a4fc-453e798a6bf8', 43200, '30bb5746-c783-a528-e3cc-7d45af494d06', '2026-12-30 12:00:00+00', 2);
INSERT INTO gateway_locks.windows VALUES ('de36be7b-169e-4411-a4fc-453e798a6bf8', 3600, '00000000-0000-0000-0000-000000000000', '2026-12-30 12:00:00+00', 4);
INSERT INTO gateway_registry.changes VALUES (1, '118aae29-b816-4124-b76d-db6885502dd9', '2026-12-30 11:20:53.904+00', '1f7efa08-4cc7-4268-8d64-5a72fd355af1', 'signup-1', 'ff04371d-812c-4430-87f7-f86016f5ba87', '', '{"billing_day":17,"burst":20,"caller_concurrent_requests":2,"concurrent_requests":5,"credits_per_minute":1000,"name":"acme","plan":"pro","requests_per_hour":9000,"requests_per_minute":600,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (2, '3488c48c-4f91-48e9-bf97-d2d1dc587f2f', '2026-12-30 11:20:53.976+00', '2c52ba7e-f485-4cd8-be99-0d259b4e1d28', 'signup-1', 'ff04371d-812c-4430-87f7-f86016f5ba87', 'key_24771a790e217b5b', '{"sha256":"24771a790e217b5b14acec128985c4bbfd9a478295b6058231fe764395adc6d2","label":"server","last_four":"****","role":"service_role","permissions":["orders","locks.manage"]}');
INSERT INTO gateway_registry.changes VALUES (3, 'a5c9a264-4c37-4274-805d-c2fdd1aa6697', '2026-12-30 11:20:54.004+00', '01af3c14-3871-4f42-aff9-f3e4bac94335', 'signup-1', 'ff04371d-812c-4430-87f7-f86016f5ba87', 'key_ab3235980a7a0e92', '{"sha256":"ab3235980a7a0e92cf91d9e6fa3a5740b121bb0d275d18e1408d4936c6290a1d","last_four":"oFlg","role":"anon","expires_at":"2112-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (4, '9c40e908-7235-4613-8baf-acdb7879f025', '2026-12-30 11:20:54.029+00', '320432d3-b871-441a-a40b-e1bb38db5600', 'signup-1', 'ff04371d-812c-4430-87f7-f86016f5ba87', 'key_f3a2a4476b4f9202', '{"sha256":"f3a2a4476b4f92029cf6128425b86a5fd8be5cdfec84b6c5e1b610513201e764","label":"leaked","last_four":"NNqP","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (5, '4aa81496-cfe3-4f96-9aed-42922a958550', '2026-12-30 11:20:54.046+00', '764478be-1793-46b2-a803-9815fb4639af', 'signup-1', 'ff04371d-812c-4430-87f7-f86016f5ba87', 'key_f3a2a4476b4f9202', '{"sha256":"f3a2a4476b4f92029cf6128425b86a5fd8be5cdfec84b6c5e1b610513201e764","label":"leaked","last_four":"NNqP","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (6, '6918d248-393f-4a5c-a216-a2dd51ce31d9', '2026-12-30 11:20:54.073+00', 'd34b23e1-671a-4ffd-a732-ae3d9c55b7e2', 'signup-1', 'ff04371d-812c-4430-87f7-f86016f5ba87', 'key_7266bffe26dbb66e', '{"sha256":"7266bffe26dbb66e9dda54d0644c9ae399becff6712582871f63464c78a02e9e","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (7, '1027f189-0bbc-450b-af33-21bd2f0db690', '2026-12-30 11:20:54.095+00', '79a86613-4b60-457e-be94-42a8e84b0ef2', 'signup-1', 'ff04371d-812c-4430-87f7-f86016f5ba87', 'key_7266bffe26dbb66e', '{"sha256":"7266bffe26dbb66e9dda54d0644c9ae399becff6712582871f63464c78a02e9e","last_four":"****","role":"service_role","expires_at":"2020-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (8, '9db564d9-a153-47d1-bb79-9f83b8ee5ab9', '2026-12-30 11:20:54.119+00', '2ee6ef5b-7606-4403-b059-99352b74ceea', 'signup-1', 'ff04371d-812c-4430-87f7-f86016f5ba87', 'deploy-1', '{"revoked":true,"signed":true}');
INSERT INTO gateway_registry.changes VALUES (9, '24ec8244-a8b1-448d-b0d1-14d3998384ee', '2026-12-30 11:20:54.143+00', '891295d1-cd8d-431f-b7b8-56cc9b48ae07', 'signup-1', '5050c2f8-c505-4963-a8bf-9566cbbe800e', '', '{"name":"gone","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (10, '61701df3-5b57-4b1c-868b-4a2a761bc358', '2026-12-30 11:20:54.175+00', '981d0c49-2cd7-4f93-bfd6-8766ba4947d3', 'signup-1', '5050c2f8-c505-4963-a8bf-9566cbbe800e', 'key_f21b6db8cb5fc7e3', '{"sha256":"f21b6db8cb5fc7e3d98a92fe9ae89240127fbc213c6150088830eeccb5012f52","last_four":"toiE","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (11, '509bed07-116e-404e-b36e-6e0966189585', '2026-12-30 11:20:54.191+00', 'f46e158f-cb5e-46f1-b7b1-1da124f5799a', 'signup-1', '5050c2f8-c505-4963-a8bf-9566cbbe800e', '', '{"name":"gone","plan":"free","removed":true,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (12, '4c4136ab-c079-485a-9325-e798a52337e8', '2026-12-30 11:20:54.191+00', 'f46e158f-cb5e-46f1-b7b1-1da124f5799a', 'signup-1', '5050c2f8-c505-4963-a8bf-9566cbbe800e', 'key_f21b6db8cb5fc7e3', '{"sha256":"f21b6db8cb5fc7e3d98a92fe9ae89240127fbc213c6150088830eeccb5012f52","last_four":"toiE","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (13, '96b0506d-ee3f-4dc7-8faf-cf8ab36a5d25', '2026-12-30 11:20:54.205+00', 'd7d23133-9a97-4d47-98fd-3567f3693e39', 'signup-1', '6a35e07a-fb35-40e6-a59c-5135f91fd9e3', '', '{"name":"unpaid","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (14, '485ac83b-f335-43db-aff3-a1539001b93b', '2026-12-30 11:20:54.219+00', '703b1da0-a532-4f2e-a368-e1fe3377d820', 'signup-1', '6a35e07a-fb35-40e6-a59c-5135f91fd9e3', 'key_c5d027a94107c1c8', '{"sha256":"c5d027a94107c1c83bc90f564777ab1e5a0675bbd6012819f0a2d4f201f8f60e","last_four":"8AIx","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (15, '08879241-7f49-41df-a5cb-534fa668580d', '2026-12-30 11:20:54.237+00', 'ad74298d-46e2-4dcf-b49b-4ff32f7adfe0', 'signup-1', '6a35e07a-fb35-40e6-a59c-5135f91fd9e3', '', '{"name":"unpaid","plan":"free","suspended":"fully"}');
INSERT INTO gateway_registry.migrations VALUES (1, '2026-12-30 11:20:53.326388+00');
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
