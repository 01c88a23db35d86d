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
INSERT INTO gateway_audit.additions VALUES ('history', 1, '2026-12-31 00:43:22.934292+00');
INSERT INTO gateway_audit.additions VALUES ('history', 2, '2026-12-31 00:43:22.934292+00');
INSERT INTO gateway_audit.additions VALUES ('lists', 1, '2026-12-31 00:43:22.934292+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 1, '2026-12-31 00:43:22.934292+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 2, '2026-12-31 00:43:22.934292+00');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'store', 'origin', '{"began":"2026-12-31T00:43:23.213441133Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '981492e3-1712-4b2f-8081-5c4498588879', 'website', '{"role":"anon","first_used":"2026-12-31T00:43:23.845Z","last_used":"2026-12-31T00:43:23.885Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'e27f1729-0c63-45c5-9d99-0ec2867a3f42', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T00:43:25.005Z","last_used":"2026-12-31T00:43:25.015Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '981492e3-1712-4b2f-8081-5c4498588879', 'leaked', '{"role":"service_role","permissions":["*"],"revoked":true,"first_used":"2026-12-31T00:43:23.902Z","last_used":"2026-12-31T00:43:23.902Z"}');
INSERT INTO gateway_audit.lists VALUES ('admitted', 'all', 'credentials', '[{"project_id":"ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e","hash":"4544745182644414148","used":1798677802},{"project_id":"8339dfe6-3945-4c0c-a49c-daa988bc5ad7","hash":"8194956425350427422","used":1798677802},{"project_id":"5ace400f-9974-4233-8336-bc2d8307d9d6","hash":"11434050953638416525","used":1798677802},{"project_id":"981492e3-1712-4b2f-8081-5c4498588879","hash":"13106659628841315734","used":1798677802,"public":true},{"project_id":"981492e3-1712-4b2f-8081-5c4498588879","hash":"13242754617796004682","used":1798677802},{"project_id":"6b2e6fa5-a206-4688-9857-5ee1d5c58750","hash":"14645663423973903898","used":1798677802},{"project_id":"e27f1729-0c63-45c5-9d99-0ec2867a3f42","hash":"16128621651611162855","used":1798677802}]');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'gateway', 'P2KKOGBGQNOG65KOK6UK7AJPGJ', '{"gateway":"vm-32256","reported":"2026-12-31T00:44:22.925117911Z","written":"2026-12-31T00:44:22.924675485Z"}');
INSERT INTO gateway_audit.lists VALUES ('gateways', 'all', '3ZPO2NTEKNOODXDBXH3LUU7RNJ', '{"name":"vm-32256","version":"0.14.0-dev.g4aff86e","policy_version":"6ef26a2562d3","warnings":["requests were billed an estimate in the last five minutes, on /answer (no_number): a response had no whole number in its cost field; check the route''s cost_field, and let the API send its usage in every response, uncompressed. An OpenAI-style chat stream needs stream_options.include_usage"],"problem_count":0,"failing_instances":[],"failing_issuers":[],"problems":[],"secret_fingerprints":["ebff1310"],"registry_change":15,"open_streams":1,"started_at":"2026-12-31T00:43:23.201Z","reported_at":"2026-12-31T00:44:25.211Z","uptime_seconds":62,"silent":false,"has_usage_heartbeat":true}');
INSERT INTO gateway_audit.lists VALUES ('registry_receipts', 'all', 'receipts', '{"receipts":[{"number":15,"stamp":"04d2783a-fcfb-4973-badf-0edc52e3b5ad","time":"2026-12-31T00:43:23.717Z"}]}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '981492e3-1712-4b2f-8081-5c4498588879', 'nightly', '{"first_attempt":"2026-12-31T00:43:23.817Z","overdue_seconds":129600,"overdue_set":"2026-12-31T00:43:23.824Z","last_success":{"worker":"cron-3 pid 4711","started_at":"2026-12-31T00:43:23.817Z","ended_at":"2026-12-31T00:43:23.824Z","duration_seconds":0.007},"period_seconds":43200,"start":{"started_at":"2026-12-31T00:43:23.817Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 'backup', '{"first_attempt":"2026-12-31T00:43:23.832Z","overdue_seconds":129600,"overdue_set":"2026-12-31T00:43:23.835Z","last_failure":{"worker":"cron-3 pid 4711","started_at":"2026-12-31T00:43:23.832Z","ended_at":"2026-12-31T00:43:23.835Z","reason":"exit code 1","duration_seconds":0.003},"start":{"started_at":"2026-12-31T00:43:23.832Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 'cleanup', '{"first_attempt":"2026-12-31T00:43:23.839Z","overdue_seconds":172800,"overdue_set":"2026-12-31T00:43:23.839Z","start":{"started_at":"2026-12-31T00:43:23.839Z","worker":"cron-3 pid 4711","owner":"ab812335d718648e","expires_at":"2026-12-31T01:43:23.839Z"}}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T00:43:23.929Z","last_used":"2026-12-31T00:43:23.967Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '5ace400f-9974-4233-8336-bc2d8307d9d6', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T00:43:25.622Z","last_used":"2026-12-31T00:43:26.828Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '6b2e6fa5-a206-4688-9857-5ee1d5c58750', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T00:43:23.802Z","last_used":"2026-12-31T00:43:23.926Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '7c9bb904-9ba7-4d0f-861f-ad4cf6a5e515', 'signup-1', '{"role":"service_role","permissions":["registry.manage"],"first_used":"2026-12-31T00:43:23.472Z","last_used":"2026-12-31T00:43:23.748Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '981492e3-1712-4b2f-8081-5c4498588879', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T00:43:23.78Z","last_used":"2026-12-31T00:43:23.902Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-31T00:43:23.831Z","last_used":"2026-12-31T00:43:23.927Z"}');
INSERT INTO gateway_audit.migrations VALUES (1, '2026-12-31 00:43:22.934292+00');
INSERT INTO gateway_audit.notes VALUES ('inherited', '32');
INSERT INTO gateway_audit.notes VALUES ('unindexed', '1798677803253452');
INSERT INTO gateway_audit.notes VALUES ('gateway:KJWQKTFCVMLKREHGZBTOPWSKH2:ids', '58 1798677860174609 1798677872422562 vm-32256');
INSERT INTO gateway_audit.records VALUES (1798677803657151, 'forwarded:1', '\x28b52ffd6501250e651200b2ec6d1d4013e874511347dd418827d0bc9f2c4b4a5436d94df67e8dbfd9de1322ff48e32feebd323abfab2625a45b5ebe1432472bf5a4726574ccaab848df9e5e82cc109da9e62f655cb4b220af467b867e8d912db92d613a94cca05a53af9346abcb795d6a97bec4885d71544858a0c4d3dcfb8a33737649b0afb4f32bf7b5d60c972227840c6722e2aa9a4c41f6e3cf7dca0101c3809e5f1b3fb7aafa61315cf6ff958eb5da51aa4c3e4106cf39e2886cacfd9b898e5ec145ab74e375a65a07136b31b9fba4b43bd267eee97f516a542ce571e040110f030603048382fc4556ef837a7393711a2e2e5a2adfb492725aa7899b4573f988ffa5e6faf2c1625232bfc76b3df9ea455a652da95d6434377934e46ed30fd50f6551c54409555f964ad8b4aeadab3b39c53c9d1fa288c181221e0b09de86e97c5bf64ea64cea579bfccb30d2f2dc2bfbb3c798013a027811b326360e31c490c6cd44502f9ffbfcb1d7c414a67de9af96f924297468b44f3f301e0d0a1c171918100fe8e2ca4283e20102636fd1164e479352e9d82b59a2d5c57ca9bd317f9acf501b5b91448154013386cbc22b36e71551d164b32bd9f275ab5a9e2ea9c6f7e54c023620f06220ca32f263920ef4438255ea10f1815458ee7fa11bd01089326bf372fba411ca448e6d65ca90e6e192a4f95e78112861609832b4f892b144e2294e9a0752b5bb30a4cc66106851a038370f485a3e98e2a479482af14054a1e661a90c7eebfc7686237078813abb797d745e8f83d3c1151cbb6b403d4fa2e52b13211c6606c7833de2449d7b123a0faa79905127ac55b51657');
INSERT INTO gateway_audit.records VALUES (-270403667983392, 'forwarded:1', '\xfe9eebf8e9f8b106f4ab11');
INSERT INTO gateway_audit.records VALUES (-252410503913576, 'forwarded:1', '\xfe9eebf8e9f8b106f4ab11');
INSERT INTO gateway_audit.records VALUES (-244068725752278, 'forwarded:1', '\xfe9eebf8e9f8b106f4ab11');
INSERT INTO gateway_audit.records VALUES (-243201166209674, 'forwarded:1', '\xfe9eebf8e9f8b106f4ab11');
INSERT INTO gateway_audit.records VALUES (-229986649915719, 'forwarded:1', '\xfe9eebf8e9f8b106f4ab11');
INSERT INTO gateway_audit.records VALUES (-224570300215324, 'forwarded:1', '\xfe9eebf8e9f8b106f4ab11');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xfe9eebf8e9f8b106f4ab11');
INSERT INTO gateway_audit.records VALUES (-135469990493255, 'forwarded:1', '\xfe9eebf8e9f8b106f4ab11');
INSERT INTO gateway_audit.records VALUES (-132160502420026, 'forwarded:1', '\xfe9eebf8e9f8b106f4ab11');
INSERT INTO gateway_audit.records VALUES (-76025358416336, 'forwarded:1', '\xfe9eebf8e9f8b106f4ab11');
INSERT INTO gateway_audit.records VALUES (-63915518000821, 'forwarded:1', '\xfe9eebf8e9f8b106f4ab11');
INSERT INTO gateway_audit.records VALUES (-46945151622735, 'forwarded:1', '\xfe9eebf8e9f8b106f4ab11');
INSERT INTO gateway_audit.records VALUES (1798677803830680, 'unchanged:1', '\x28b52ffd450001e902a50a006294391f506dd20130306075c7864904d9d4d082a2aaea45366919fb3578be3bd3c6f40013a7492e9ea3496c63cdbced6c902860c087a07f2ce7e108409ed1408904c32301418181ce2fceddaded998ad6b575255c64e1f19579f4bcf645837b8b28f50c13cfd92b4ceb6529b314f62f44cf4a62800985e31de7190e224e834231a0584534d5f07089259630f662c2883e4139bf1cbce33ca6ed1d2782141c10538cc6a2ac7123e55c3ae60bce5f7e6169409872aba2e8feb558dbab7bb3d6f0949eb48f8b554f33d9d689410293046605670aafb6d3c1560e15e9a2eefd54abc9724f56feac9d9c03250000934c8871df058ee8620020310b6fb05c78c55bcccb90dc79539ecd2d68524b3e045e1d382cb86458c88407d203331f348ff722d544e68df7e0c0cb69ef5a21435c5eea1c930e824f0c2e5e03235e48554a3cd0aeb1bd1d82b82e5a88badc9370e741b53dc8a85b56a03823ea');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xb0b680f9e9f8b1068cea01');
INSERT INTO gateway_audit.records VALUES (-167242248766862, 'unchanged:1', '\xb0b680f9e9f8b1068cea01');
INSERT INTO gateway_audit.records VALUES (-152457354164958, 'unchanged:1', '\xb0b680f9e9f8b1068cea01');
INSERT INTO gateway_audit.records VALUES (-135337004273824, 'unchanged:1', '\xb0b680f9e9f8b1068cea01');
INSERT INTO gateway_audit.records VALUES (-125187964627224, 'unchanged:1', '\xb0b680f9e9f8b1068cea01');
INSERT INTO gateway_audit.records VALUES (-97422650848738, 'unchanged:1', '\xb0b680f9e9f8b1068cea01');
INSERT INTO gateway_audit.records VALUES (-58840433578593, 'unchanged:1', '\xb0b680f9e9f8b1068cea01');
INSERT INTO gateway_audit.records VALUES (1798677803921347, 'forwarded:1', '\x28b52ffd6501c21cb52900da58f00d25208f420700f6396d65c6c4308c24c21aa40747731712809b96911daec46fb1524100010b06d300ce00d300894b7db9d25d56a2890a51f1ff4bba8af0392a7c44c382046a97a66b069b1f19f6642c55f2756d9eac6327a9479ed849ef34c4ee12e3257890b9feba645ee997b55bb62ea1945b500305cc5a523bed13b53ce9fbeb12e4956c662574492d32d6e603e0c262b5142c08120e31c410530a23a2452f0fbd59f94bca6c7bd97a16fa7399d7b36f6d703438307038e040a042e3e18078f8c6554584890708879ebefaa693c82bdd72254359c693aeb44e923ee632b3cbee225818980c33068755aef6d012f637de49959eb8145196da9a4ac7ece9c98c867ff08a098a09ff078423f9096d9859b9338fd6b171a59264953357f8a5f3b87159cd68f2f994965362d09f4a66af245d16f24bc528e164e40531b47f98f007c7a1c0251a3e5f2cce79d06171abd7f1cf7254aeee24ed39054dbbb1e0615aca24f19fd9659984924a2cc9d23c2c4f369d82ceb0d79c3ed689922a685dd99a953442f5579234c7346cda5a77b2ae6e2cf95654770957623ccbcd6ca1c5ede38dad8815445bc672a9c7532765ad833ca9e24956a6f2653c590bd2bc44ac9881010c04a42958cc99a494e40ea30b5a6e3a25fc57c4721153355309084fe5face3ad92998ed670a3fb97e3feb97b5fe306d9e3b93f5f88803f160c3678866e3231a1489d78ddd7f304167b34d82856e93e23459d8a9a5487ded17151c39687c85038783c64b48f859ac41e40efd3fbc51928b9a53be2e89a3fc93c61467f24af659ddc956c1d3941a153da45c3762f0cc22a349ac7ff651a269cad8f172f3595f8a57264adda2a8876cd9634c5c46c620edd4895296169494279ac58aa7b213b52b67c835d44b5440700affe0013a1549c6c201c141c182ece11d63e17840741ac6002e2c1fd2c620d2a59899be6b741259727ed74d312e57f3c94a067171c2359d129a7c7b435dfa0ffa3a4a4c8c514ca553927fbcf15804f86fa4056331e112158b00590ab297c85e83a3f1a841616a588fa2fbd732ca5dcc9bb556bcd4d37e49d69882d6c7b8e7c1e34caeebe44a0eb32e65a93b05993c8ce61608fa080a09df6070f804860a1fc1e08078f06060a07f54fc39cef0a040b0602c26281cfe0d0b100d8a078f083e11e10c7d84bf84ea766fb14e8caf1cf4059916ca242943cf626492f293e52453434cd574bb146b37a69e6ebfb1d41e771dfeac352880a220906200024465071169732a0d73a0b288000a285d6238e21b4d935ccd1c0c0c810c0f96cfec9c8c948927a64071cf7ca60b2fbe7b2402658e563f4ba257b0d82284d262a44388afba26612d32f0551bc86d32a7eed2b1be2e66ea37a46643715a7c813083f239e33e7392ddd5b9200e8bdd64b44f803269e63d81432f029e646262fc09cde49ab5231a1c02a309006425884771c1607b41df9a0472e87886bcd464916018b54c7f89cfe6c5980ed29d384695b9215ccdba350ebc443a06920c123abbd14d228228cab0e641d9533bf953db303264a84d9b0732e725d70be829936c4eaa3c159c39139ff8ecc95c31b8581978e91efe6eb630a82ad79d47e9dc510f7b2886401ceb25772ea2b5802d23af961d939531829dd211cbf9198e7b52341f2e3e5921d1bb1b7272d98717c780d20c7f489a812681d23f2005c589e65b0d09dcdd4681f7525286e10f574b8af53bf0e00cbd40068b28439a873fa5aa3b3f8fe0c125c2109ce253f3b02f49af63fc3edefd96daa26f4a52912009d609723c9f3d80c41c56fc4919d63c403bdff7c1efe66a8e64e041ef7f02e6434fc2b31b85191c0f161127aadc93d07950ed838cba67057be5c4ed');
INSERT INTO gateway_audit.records VALUES (-267371969127830, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-229817948016751, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-219692013303303, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-210920400395776, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-210155481983953, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-206941823938351, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-195909326961493, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-194864308303588, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-169814808256743, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-154932297039249, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-139264923841628, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-125187964627224, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-82044018778399, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-76025358416336, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-73159748461512, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-66990861393661, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-58840433578593, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-47428507805797, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-42651265822342, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-33483161702169, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-33130739218142, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-23850930767672, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (-5774661327383, 'forwarded:1', '\x86bf8bf9e9f8b106ce841c');
INSERT INTO gateway_audit.records VALUES (1798677803841289, 'ownership:1', '\x28b52ffd65017612cd180042b6821e400fd8016499e122b359b98908d731da78f925d94d760237ccd3cb7d21028b47e6a79bf1a7e72357f6ebb399785e8803410c66fdd25c496b17b2678e17af7f1d122d93dfc597c7cf315e62322490d4f6efaed9063bffcdf1f4323f52b645cb9c994a3b48f50e271f7898988f89b96d9f7c290d42f2bd10130b86943e644d717f424e995752c68cd6ea67314ae7331d7d2f0d21d9f98b7d4aa1ee2fd4466b0f7721b21e62894d8f5b6db3c3ca8382c080c0410721632622041802120c1311a861501e1496bdd7138bda1d37829e905257af74ae7586a8fae476ea75d783559561ead7e77d7e3c19dea35d936dc7824102e120c10195f9baecf933c9f95f79eb65fab5d0b32bdd9d5bd7c53fdf5cf3354fed26b9e4695ae6b16dfb9a3d87d056af7fb9b3161b925a921861e1543447d673a9a4a3c53a5dbc0c9f56228914135c92d6701f99fecbb0bbf6772e9666eac98c12e46e8644e3010235dc51f39b1cb7836c6d9055af29554ed2b2235ca4d37c328daa07a2bea555f3a7be7177eb274906b94d62346b850f121aeef8b2f34d4282a888d0bc8a295efea685e8addedf207416e042801731ab81e20e3bec68fcbc03efceedd03bcdbbd9bf8def5a034e02444096c343c3fc9e93489bfbb2ca6b040db4d078a8f876f7f557355be7e695b068e1f555227c3d7fece733ef239191ca302bb82cbc62f48d4cce192ba96f25c5c8686d222c67e3c6350171200003082198e4002ea249c6bbd0a4430480b0a865f3cccc2781221ecfa5794b6ea8d2c2f84369441e609082a03bc42a640407940b52f08371610ace9c9a87921e59a44dbe941aa704473020a913f972f2a82128bda3d0d3a5515cf34e9b474ac05330a052ce9b070c246564c04d35038b4458c3b00492a193aa0bcb2de686a4d12539801d99e6e6a134925778ac6600b2a434346931480049d32b76a249f14543898c17c286a150bba119e6ebcbe5a1c1132943e00f1f4a6a645043c245f4342098da8c79b91d32a0b56124509c691ea53b1f89832f8aab438e33241c780e20e4b1d602397b750c788789c4e6488226d2950f7170310ce37ccac415504854e04884e061aac141461db402ddf6abb9');
INSERT INTO gateway_audit.records VALUES (-276207730825889, 'ownership:1', '\x92dc81f9e9f8b106aafd05');
INSERT INTO gateway_audit.records VALUES (-265625668302740, 'ownership:1', '\x92dc81f9e9f8b106aafd05');
INSERT INTO gateway_audit.records VALUES (-226632814113177, 'ownership:1', '\x92dc81f9e9f8b106aafd05');
INSERT INTO gateway_audit.records VALUES (-222100476500054, 'ownership:1', '\x92dc81f9e9f8b106aafd05');
INSERT INTO gateway_audit.records VALUES (-213047424049670, 'ownership:1', '\x92dc81f9e9f8b106aafd05');
INSERT INTO gateway_audit.records VALUES (-207527446966166, 'ownership:1', '\x92dc81f9e9f8b106aafd05');
INSERT INTO gateway_audit.records VALUES (-195534873391129, 'ownership:1', '\x92dc81f9e9f8b106aafd05');
INSERT INTO gateway_audit.records VALUES (-190284436978145, 'ownership:1', '\x92dc81f9e9f8b106aafd05');
INSERT INTO gateway_audit.records VALUES (-183383703224708, 'ownership:1', '\x92dc81f9e9f8b106aafd05');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\x92dc81f9e9f8b106aafd05');
INSERT INTO gateway_audit.records VALUES (-162311135675227, 'ownership:1', '\x92dc81f9e9f8b106aafd05');
INSERT INTO gateway_audit.records VALUES (-125187964627224, 'ownership:1', '\x92dc81f9e9f8b106aafd05');
INSERT INTO gateway_audit.records VALUES (-118768771785298, 'ownership:1', '\x92dc81f9e9f8b106aafd05');
INSERT INTO gateway_audit.records VALUES (-98101833748991, 'ownership:1', '\x92dc81f9e9f8b106aafd05');
INSERT INTO gateway_audit.records VALUES (-92491292196949, 'ownership:1', '\x92dc81f9e9f8b106aafd05');
INSERT INTO gateway_audit.records VALUES (-58840433578593, 'ownership:1', '\x92dc81f9e9f8b106aafd05');
INSERT INTO gateway_audit.records VALUES (-44571094001375, 'ownership:1', '\x92dc81f9e9f8b106aafd05');
INSERT INTO gateway_audit.records VALUES (-33030299099195, 'ownership:1', '\x92dc81f9e9f8b106aafd05');
INSERT INTO gateway_audit.records VALUES (-16194341922680, 'ownership:1', '\x92dc81f9e9f8b106aafd05');
INSERT INTO gateway_audit.records VALUES (-14072302968236, 'ownership:1', '\x92dc81f9e9f8b106aafd05');
INSERT INTO gateway_audit.records VALUES (1798677803966828, 'forwarded:1', '\x28b52ffd6501220cf51300226868206069da0180d8227efbc781f68f997453810280137025d96db69a7100c1209703eecc26494c3ce9bcc9c6538fb715b5d4942f37935acd55a1a9ef76ec7334100c180c0572401a088c8500f1482c120a24a0c020e21f088ce5e4266b8c6a9ee94d744c9ec3fccadac147f6a7d4d62863e993ddfb9039d1a3c9a1e94def46356a7da3d5b3ce5a723ed64aaa21ae37fd5cca57e97a6a265ba016f48ecf47980aabebb394fa9826a3864e91a1f2ac94b5f20eb71fbd55a7bc5597edd2274b85d5f87619ee51ee5bc6d2e873103131069f00357aa155c9fd20b44c1d45a64ea9ad9e347e659d4cc744838d4913f3252abdb61cb9297b6a8bdf4d6542e9871006b410cb37108e4762fda2903c97dcfa7fa0c5a8769ef262b3264f899c86a8dd14aeda49bff69a4951628006e41214b057341668e1095000f2bf28c80139408a0612c0b8091e10c702c16b4cda22a19913cc3c3c208e47e2687b1e30b9e492362890028ee5d7c258de606128dcb6afda85ff6bbd7ecc9dd5f80cb2450abf49ccae7c27cd49d21c520f77039866d0f81ead5dbe721f59a7752c5f514ba32c5b0ae9f1f3015320a0420840d6794a1f71289a0c488e000dc0a4c861c792b9c956f0a33867f3aa25af0bf701ef117c0f10c3b292a7d2b1e984bd89000c7994a1cd6b499b536f985c2a724334e758b5814a4a995de0790453fd41ad8170b84260fabecd86c45f6073467a62b70c970990b94d0d4a84d90961db813fc540ba8e109c3eebbd42f86b6acab5300361aa33f0f0f58e83761051b6f12d44ec2e271c4a53fc8debe6bec1cd3170cfc718968de0346755096b09a7933b57f66c32614a861926986ee770e1ac4a9314d188399963c8f5a81015f7246c1e54fb20a34e5801325526fe');
INSERT INTO gateway_audit.records VALUES (-257698058071663, 'forwarded:1', '\xd88591f9e9f8b106ce8405');
INSERT INTO gateway_audit.records VALUES (-200096705014208, 'forwarded:1', '\xd88591f9e9f8b106ce8405');
INSERT INTO gateway_audit.records VALUES (-199501798948121, 'forwarded:1', '\xd88591f9e9f8b106ce8405');
INSERT INTO gateway_audit.records VALUES (-183162408159904, 'forwarded:1', '\xd88591f9e9f8b106ce8405');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xd88591f9e9f8b106ce8405');
INSERT INTO gateway_audit.records VALUES (-125187964627224, 'forwarded:1', '\xd88591f9e9f8b106ce8405');
INSERT INTO gateway_audit.records VALUES (-98101833748991, 'forwarded:1', '\xd88591f9e9f8b106ce8405');
INSERT INTO gateway_audit.records VALUES (-88559011057098, 'forwarded:1', '\xd88591f9e9f8b106ce8405');
INSERT INTO gateway_audit.records VALUES (-88280699580527, 'forwarded:1', '\xd88591f9e9f8b106ce8405');
INSERT INTO gateway_audit.records VALUES (-30678509342534, 'forwarded:1', '\xd88591f9e9f8b106ce8405');
INSERT INTO gateway_audit.records VALUES (-2052015816212, 'forwarded:1', '\xd88591f9e9f8b106ce8405');
INSERT INTO gateway_audit.records VALUES (1798677805021565, 'forwarded:1', '\x28b52ffd65013506ad0d00c25b4b1e80376dcc88089b2eb3f8f11c2b7b57b884e9eb24cacca44c23829180b93d0009670d6f62c3064f94c939d9375b5c8acc7d7e3e1d67b2d75aeaf3e4c9c9f80b940539d82f4a81581a7f581a8b751438dd2c4ac3a804089560187ab5d1bd7d5aca13c3937f092f75e9bad75aa5636e6ee9c99bcd71733691a3b120d82b4bf98306813adb54a14e673d9e3bf3e3c57bda0bcf0fca86cee736b332a2e14d5ad23229560b5de2cb0fe1da538eea1a9b976e03241c68d2709f602814c20ba8c2b15018077210a804e328a423731413391a8a43f3397a0a834e645631739782c52b10cb61917d5152240d1a34e8e4a22c1808affc80b238787d95da7a21c24b12e4b7c9d953b8eab27dafc618af2b2a6a377a105d043120f54e5eab5f8ad9264afdf3b6d2b5b4f6d8b6bee4302a9e15322080c201085a0390c4cb9f8ab8a1e0b90dc43e1186c0ec6ea0386b1ec7cc8da31fdc496610e0a3801bae6ca40ce10fba9dfacacf710601b7e57c6e14340057084a5fb367e6eddfcd8383fb67e0cf33c6de46c8d2b3bc8465cdb169884f259b2498a9ee414f56398acb2753d6da6cbded338d4ae608721d15a2e29e84cd836a0e32eaa2153ea450d1');
INSERT INTO gateway_audit.records VALUES (-264500518618758, 'forwarded:1', '\xfae591fae9f8b106b4b102');
INSERT INTO gateway_audit.records VALUES (-226571389143003, 'forwarded:1', '\xfae591fae9f8b106b4b102');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xfae591fae9f8b106b4b102');
INSERT INTO gateway_audit.records VALUES (-134386299628656, 'forwarded:1', '\xfae591fae9f8b106b4b102');
INSERT INTO gateway_audit.records VALUES (-88280699580527, 'forwarded:1', '\xfae591fae9f8b106b4b102');
INSERT INTO gateway_audit.records VALUES (-15109806271870, 'forwarded:1', '\xfae591fae9f8b106b4b102');
INSERT INTO gateway_audit.records VALUES (-3420613055195, 'forwarded:1', '\xfae591fae9f8b106b4b102');
INSERT INTO gateway_audit.records VALUES (1798677805623655, 'forwarded:1', '\x28b52ffd450001bf023d0b0032153d1f6009eb80d8220894feb751bf69769130a82010ba4b6949c92cd23408928301000d8857b39f65d6d8085c7aec29edf5d82199ba5776334aa4184ba88ade3567c4dccb6e9df662ee79bb440c59b95242b92b694256083e03343c82120df33eb6e410973fe29270a6d8649888f8e5583e3220a670efe39a0cb32487418b89680aa6eab86196e4f8c8801c71510ed014e670d01ee24d61f46c40bec141d2167ea0152639736792a0f1c0905a6decd1a347f10628afb0209af2054a428111eca6d262f79a8c3d96ee1c6527a7c9582d54fcbe96152da7e36c34325405b69337d3fbf490ba56f7948c7fa52f8212c295922db6becf0327002c841bdf92a161322006612a980c58389ba9d9af18065710262d9bbd2f1fc86403330918261bf44b1e010fa4076633c0bfca5fc8b414d25b7770ce35706119906e1dc04a80db72b77827f6306e711372793aab265e504a3364620126c940ae1b15a22ef724dc79506d0f32ea9615d28b0c08');
INSERT INTO gateway_audit.records VALUES (-264500518618758, 'forwarded:1', '\xcea5dbfae9f8b1069a23');
INSERT INTO gateway_audit.records VALUES (-221415714614803, 'forwarded:1', '\xcea5dbfae9f8b1069a23');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xcea5dbfae9f8b1069a23');
INSERT INTO gateway_audit.records VALUES (-15109806271870, 'forwarded:1', '\xcea5dbfae9f8b1069a23');
INSERT INTO gateway_audit.records VALUES (-4908795638647, 'forwarded:1', '\xcea5dbfae9f8b1069a23');
INSERT INTO gateway_audit.records VALUES (1798677806227156, 'forwarded:1', '\x28b52ffd4500019d02cd09006211331e703775e01855103444c4c85725b4b5fdb9fa5cb99515111125fcfa5f6bbe84862fdf4f67b955315a8d5681edd8197e27895253d90879be3e4e071b6c8f9ed0d8672622de822c2f321273acf7c3facc2c07c4d062229a437d3acbcc72405e6424485c1605680e53503405f1cc61f42c403e83e2d00e9e403bcc23e6ce43812e334b2c2c4faad91e3d7a126f6c036ef108160983579692b495c22ec9ef56d9cd9e9ed64aa8eacf359410fa7f673ecfac9da9066c276fbe5ba7ad965350bbf495a854ff9eab5e137272f81805240015c40df3ca204664c000c25430d9ab703653335731cca9202c583683bd5e8492049069069de408e8354d0b017f8fbd3a14290489eee0916b60bd3260da3a809580b1e5aeee9e8260724513666712cb4c18844c2cc02419c875a342d4e59e843b0faaed4146ddb20287c31270');
INSERT INTO gateway_audit.records VALUES (-221415714614803, 'forwarded:1', '\xa8fba4fbe9f8b106f426');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xa8fba4fbe9f8b106f426');
INSERT INTO gateway_audit.records VALUES (-121947878228244, 'forwarded:1', '\xa8fba4fbe9f8b106f426');
INSERT INTO gateway_audit.records VALUES (-4908795638647, 'forwarded:1', '\xa8fba4fbe9f8b106f426');
INSERT INTO gateway_audit.records VALUES (1798677806829864, 'forwarded:1', '\x28b52ffd450001a302dd0900f211351e6045ea8071ac721c5aff3a80d677731701e0a4c9b19694606b2e2050702783825f6b213edc680b090582309d012ee5cf6ab9750fc9c4d83fd694e4d39730d2f72ce92f15dff7a080bf9999880bb2c4d978e6e0f5d3fbcd2c0a82705331cd81d23adccca22071361e3217c6419ac31c162e494473983d4cd08858288e2016dc613e75bb2a02cbcd2cf3c0905adef8ecd9a39aa73340460c6028063e61895a5f49c3a7efbed4bd9122c598ca5d14a14bdeebae54aff3dd1cb55d00766dd6e7443a6cd4f2fd69526ea9a784f437b642e9a4fbf40122001b841bd122031a91010f0853c164b2c2d94ccd62c530aa823062d96cde2b3a4ff2082848cd007f8fbd1014290489eee0916b60bd3260da3a809580b1e5aeee9e8260724513666712cb4c18844c2cc02419c875a342d4e59e843b0faaed4146ddb2021430d6d9');
INSERT INTO gateway_audit.records VALUES (-186462928564086, 'forwarded:1', '\xd0c4eefbe9f8b106a621');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xd0c4eefbe9f8b106a621');
INSERT INTO gateway_audit.records VALUES (-121947878228244, 'forwarded:1', '\xd0c4eefbe9f8b106a621');
INSERT INTO gateway_audit.records VALUES (-4908795638647, 'forwarded:1', '\xd0c4eefbe9f8b106a621');
INSERT INTO gateway_audit.records VALUES (1798677850839237, 'ownership:1', '\x28b52ffd65011303ad070082ce271a8007eccc169fd69b7145123ae3229a9f5c46368b456c0c6cea05db370e95f970adff9cbd3d9994485d9eaee6d6624f5867ba0d66024808208b98557070c3860dc6761d78dbb79a6ddbcca49d89deb1167ec0a09075208a933ebf18ff774c84e8d081f802111404027fd963babd94afe35aead8d15af52c82d27b66e71deb66f6b033a81acc042e0baf4832abaf9bdabc75a65d8a548bcd9842281db4e4021d000153c1c84240a0063c9b179b3990028c0c030a524380bf0aa2f312c4c119084e1388c108049bfe1a01c6a9c105f4cbab804bf9ce77b724885eba125e0e64d7c8e2ba6821ea724fc29d07d5f620a36e5901d03aeb01');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\x8ae3eaa5eaf8b106f031');
INSERT INTO gateway_audit.records VALUES (-98101833748991, 'ownership:1', '\x8ae3eaa5eaf8b106f031');
INSERT INTO gateway_audit.records VALUES (-53956997958557, 'ownership:1', '\x8ae3eaa5eaf8b106f031');
INSERT INTO gateway_audit.records VALUES (-33332992157767, 'ownership:1', '\x8ae3eaa5eaf8b106f031');
INSERT INTO gateway_audit.records VALUES (-25026784636080, 'ownership:1', '\x8ae3eaa5eaf8b106f031');
INSERT INTO gateway_audit.segments VALUES ('unchanged:1', 1798677803815698, 1798677803830680, 1273);
INSERT INTO gateway_audit.segments VALUES ('forwarded:1', 1798677803515077, 1798677806829864, 12586);
INSERT INTO gateway_audit.segments VALUES ('ownership:1', 1798677803792308, 1798677850839237, 4173);
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 00:00:00+00', 'e27f1729-0c63-45c5-9d99-0ec2867a3f42', 3, 0, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 00:00:00+00', '5ace400f-9974-4233-8336-bc2d8307d9d6', 3, 0, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 00:00:00+00', '6b2e6fa5-a206-4688-9857-5ee1d5c58750', 3, 0, 1, 1, 1, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 00:00:00+00', '981492e3-1712-4b2f-8081-5c4498588879', 2, 1, 1, 6, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 00:00:00+00', '981492e3-1712-4b2f-8081-5c4498588879', 3, 0, 1, 0, 0, 0, 'address', '127.0.0.1');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 00:00:00+00', 'ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 4, 1, 1, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-31 00:00:00+00', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 1, 0, 0, 5, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', 'e27f1729-0c63-45c5-9d99-0ec2867a3f42', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 74, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', '5ace400f-9974-4233-8336-bc2d8307d9d6', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', '6b2e6fa5-a206-4688-9857-5ee1d5c58750', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', '981492e3-1712-4b2f-8081-5c4498588879', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', 'ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-31 00:00:00+00', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 1, 0, 0, 5, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 00:00:00+00', 'e27f1729-0c63-45c5-9d99-0ec2867a3f42', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 74, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 00:00:00+00', '5ace400f-9974-4233-8336-bc2d8307d9d6', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 00:00:00+00', '6b2e6fa5-a206-4688-9857-5ee1d5c58750', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 00:00:00+00', '981492e3-1712-4b2f-8081-5c4498588879', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 00:00:00+00', 'ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-31 00:00:00+00', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 1, 0, 0, 5, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', 'e27f1729-0c63-45c5-9d99-0ec2867a3f42', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 74, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '5ace400f-9974-4233-8336-bc2d8307d9d6', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '6b2e6fa5-a206-4688-9857-5ee1d5c58750', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '981492e3-1712-4b2f-8081-5c4498588879', 5, 1, 2, 6, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', 'ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 1, 0, 0, 5, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_periods VALUES ('month', '2026-12-01 00:00:00+00', 19, 2, 4, 12, 1, 1440, 7);
INSERT INTO gateway_audit.usage_periods VALUES ('day', '2026-12-31 00:00:00+00', 19, 2, 4, 12, 1, 1440, 7);
INSERT INTO gateway_audit.usage_periods VALUES ('hour', '2026-12-31 00:00:00+00', 19, 2, 4, 12, 1, 2975, 7);
INSERT INTO gateway_audit.usage_writers VALUES ('IWYNP4KGNIFLY6UC2DPKP4GKCX', 7, '2026-12-31 00:44:12.92437+00');
INSERT INTO gateway_locks.additions VALUES ('days', 1, '2026-12-31 00:43:22.627457+00');
INSERT INTO gateway_locks.additions VALUES ('lines', 1, '2026-12-31 00:43:22.627457+00');
INSERT INTO gateway_locks.additions VALUES ('windows', 1, '2026-12-31 00:43:22.627457+00');
INSERT INTO gateway_locks.days VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2026-12-31 00:00:00+00', 1);
INSERT INTO gateway_locks.days VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2026-12-31 00:00:00+00', 3);
INSERT INTO gateway_locks.leases VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'KKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKK', '586591f7-2c97-4c1b-8070-6d9a0aaf4bba', 1798677803782108, '2026-12-31 01:43:23.782+00', '2026-12-31 00:43:23.782+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'migration', '347ca8b2-1e72-4238-832f-0c22eb666ec5', 1798677803794396, '2027-03-31 00:43:23.794+00', '2026-12-31 00:43:23.794+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('6b2e6fa5-a206-4688-9857-5ee1d5c58750', 'report:7', 'a376a8d8-8e29-4515-ad52-b6ff11732108', 1798677803805358, '2026-12-31 00:53:23.805+00', '2026-12-31 00:43:23.805+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'nightly.done', 'a481dd24-79e7-4522-9a21-e6b70ab1c6e9', 1798677803824329, '2026-12-31 12:43:23.824+00', '2026-12-31 00:43:23.824+00', 'cron-3 pid 4711 (started 2026-12-31T00:43:23.817Z)', false);
INSERT INTO gateway_locks.leases VALUES ('8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 'cleanup', '4a047949-2d40-48aa-9186-7f2750c64bbb', 1798677803839600, '2026-12-31 01:43:23.839+00', '2026-12-31 00:43:23.839+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'report:7', '7063ce91-96ef-4f10-876d-5effbdaa36d7', 1798677803798711, '2026-12-31 00:53:23.798+00', '2026-12-31 00:43:23.798+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.lines VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 'report:7', '\x010000014f320f6d427a2c98e2be9000000000036635363834363265323533616534303400427a2c98eb5ef00043198f8d48bdc9684f320f6d00006465326535396536663437333336366500427a2c98eb9d700043198f8d48fadcac4f320f6d00006366643964613535653539616261363800427a2c98ebdc100043198f8d493804504f320f6d0000', '2026-12-31 00:46:09.833+00');
INSERT INTO gateway_locks.migrations VALUES (1, '2026-12-31 00:43:22.627457+00');
INSERT INTO gateway_locks.projects VALUES ('6b2e6fa5-a206-4688-9857-5ee1d5c58750', 1798677803805358, 1, '2026-12-31 00:43:22.808848+00', '2026-12-31 00:43:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 1798677803824329, 4, '2026-12-31 00:44:27.021439+00', '2026-12-31 00:44:00+00', 3, 0, '2026-12-31 00:43:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('8339dfe6-3945-4c0c-a49c-daa988bc5ad7', 1798677850834518, 1, '2026-12-31 00:44:27.038378+00', '2026-12-31 00:44:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 0, 0, '2026-12-31 00:43:22.967694+00', '1970-01-01 00:00:00+00', 0, 0, '2026-12-31 00:43:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff00fe', 1798677862900586, 0, '2026-12-31 00:44:21.906145+00', '2026-12-31 00:44:00+00', 6, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.windows VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 3600, 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2026-12-31 01:00:00+00', 1);
INSERT INTO gateway_locks.windows VALUES ('981492e3-1712-4b2f-8081-5c4498588879', 3600, 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2026-12-31 01:00:00+00', 3);
INSERT INTO gateway_locks.windows VALUES ('ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 43200, '30bb5746-c783-a528-e3cc-7d45af494d06', '2026-12-31 12:00:00+00', 2);
INSERT INTO gateway_locks.windows VALUES ('ddfc6ef1-a40a-42b4-97bb-070c6f31ae3e', 3600, '00000000-0000-0000-0000-000000000000', '2026-12-31 01:00:00+00', 4);
INSERT INTO gateway_registry.changes VALUES (1, '8ced252d-a9ab-4ede-a523-3bec1639da97', '2026-12-31 00:43:23.477+00', 'd3658927-d1f8-4451-9a5d-735d4ae249cb', 'signup-1', '7c74b21e-dd9b-4594-9032-bd490c9c7693', '', '{"billing_day":17,"burst":20,"concurrent_requests":5,"credits_per_minute":1000,"locks_per_minute":2400,"name":"acme","plan":"pro","requests_per_hour":9000,"requests_per_minute":600,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (2, 'd5c31c74-b63a-42eb-b136-27b04ce06f6d', '2026-12-31 00:43:23.517+00', '660c5c90-1538-4e6b-98f5-184f3f3c15ab', 'signup-1', '7c74b21e-dd9b-4594-9032-bd490c9c7693', 'key_f0329f720baddc0b', '{"sha256":"f0329f720baddc0b0e986edd8b32337048dfb2717cc50f95213b1ca98643b0b5","label":"server","last_four":"****","role":"service_role","permissions":["orders","locks.manage"]}');
INSERT INTO gateway_registry.changes VALUES (3, '23c87d13-fe5e-4bae-9608-89af793b7c34', '2026-12-31 00:43:23.542+00', 'f80acd77-7071-406d-a317-efe3244a3e18', 'signup-1', '7c74b21e-dd9b-4594-9032-bd490c9c7693', 'key_60ddcbb98fb22280', '{"sha256":"60ddcbb98fb222802eaa51f32434494be690a9fd2e357e59bc6caef7a569b57c","last_four":"xWV7","role":"anon","expires_at":"2112-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (4, 'b2278c08-386f-4f55-b198-a281a99eb5e0', '2026-12-31 00:43:23.559+00', 'd534be55-d05a-4e57-9d85-8c59bffba2c6', 'signup-1', '7c74b21e-dd9b-4594-9032-bd490c9c7693', 'key_c3f0ae7fe599f883', '{"sha256":"c3f0ae7fe599f8839278e1d61e6e3593fedbaaa5a94b8587350e6f08c11a37fe","label":"leaked","last_four":"Fg7b","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (5, 'd2a51242-8ed9-4dd1-be41-d061c1391590', '2026-12-31 00:43:23.578+00', 'b25b8d41-41ad-4093-a4a6-6b360f5357ec', 'signup-1', '7c74b21e-dd9b-4594-9032-bd490c9c7693', 'key_c3f0ae7fe599f883', '{"sha256":"c3f0ae7fe599f8839278e1d61e6e3593fedbaaa5a94b8587350e6f08c11a37fe","label":"leaked","last_four":"Fg7b","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (6, 'c13d23e6-f9e9-4fea-86c2-b011b775280c', '2026-12-31 00:43:23.598+00', 'ad911d25-232c-4401-8b83-0252a14ce335', 'signup-1', '7c74b21e-dd9b-4594-9032-bd490c9c7693', 'key_ac7698c862abf444', '{"sha256":"ac7698c862abf444e142253a11313eff075db9eae57af27cef38ab795c97dc41","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (7, '22dcf73e-117e-43c5-8207-3aba549945a7', '2026-12-31 00:43:23.607+00', 'c2bed9d3-fe87-461f-9990-6ba218444769', 'signup-1', '7c74b21e-dd9b-4594-9032-bd490c9c7693', 'key_ac7698c862abf444', '{"sha256":"ac7698c862abf444e142253a11313eff075db9eae57af27cef38ab795c97dc41","last_four":"****","role":"service_role","expires_at":"2020-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (8, 'e50d8248-abc2-4362-9b58-22686415a6b3', '2026-12-31 00:43:23.618+00', '6beef624-6b05-4953-9374-172da736668a', 'signup-1', '7c74b21e-dd9b-4594-9032-bd490c9c7693', 'deploy-1', '{"revoked":true,"signed":true}');
INSERT INTO gateway_registry.changes VALUES (9, '28cd9dc3-1e19-4188-ba21-681a80c7444a', '2026-12-31 00:43:23.631+00', 'f17a7431-81a7-4b3c-8405-eb0fe1f2f076', 'signup-1', '59e015e7-8ea3-4a60-a967-b1e200ed1415', '', '{"name":"gone","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (10, '8f198d75-73a6-494a-97a7-ff690bdccfb4', '2026-12-31 00:43:23.651+00', '4661e648-fc43-4cbe-a9a8-54effb4559ce', 'signup-1', '59e015e7-8ea3-4a60-a967-b1e200ed1415', 'key_f1a3fdecf5b39a0c', '{"sha256":"f1a3fdecf5b39a0c1d4c27c68c8f50f0de5e2b7d196311dab0d815a05d02ac8a","last_four":"YDN5","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (11, '99e440af-5082-45e2-8549-710910548739', '2026-12-31 00:43:23.666+00', '4c5167cf-7605-4d35-8fa4-fc139e93f031', 'signup-1', '59e015e7-8ea3-4a60-a967-b1e200ed1415', '', '{"name":"gone","plan":"free","removed":true,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (12, '47759f89-b52f-4da5-8651-62b2de28c1a6', '2026-12-31 00:43:23.666+00', '4c5167cf-7605-4d35-8fa4-fc139e93f031', 'signup-1', '59e015e7-8ea3-4a60-a967-b1e200ed1415', 'key_f1a3fdecf5b39a0c', '{"sha256":"f1a3fdecf5b39a0c1d4c27c68c8f50f0de5e2b7d196311dab0d815a05d02ac8a","last_four":"YDN5","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (13, '8d4450fc-d22c-4f94-9ec6-c74068c0586b', '2026-12-31 00:43:23.696+00', 'c89580d6-b1df-446b-adb1-e9efc405be04', 'signup-1', 'd264fdf1-6266-41a4-a0f1-e917dc3b138f', '', '{"name":"unpaid","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (14, 'fc99f243-dac3-40a5-ba84-78ce92147eda', '2026-12-31 00:43:23.706+00', 'a4c0bade-bc0c-4c46-9184-f07fa87de893', 'signup-1', 'd264fdf1-6266-41a4-a0f1-e917dc3b138f', 'key_f3024be9757ff2e6', '{"sha256":"f3024be9757ff2e6e2a69e5d508f84cd186ffc10d0723667f7693cc8e923d176","last_four":"gt63","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (15, '04d2783a-fcfb-4973-badf-0edc52e3b5ad', '2026-12-31 00:43:23.717+00', 'f1eea2d3-d45b-411f-86a5-8f1d8c1b22b4', 'signup-1', 'd264fdf1-6266-41a4-a0f1-e917dc3b138f', '', '{"name":"unpaid","plan":"free","suspended":"fully"}');
INSERT INTO gateway_registry.migrations VALUES (1, '2026-12-31 00:43:22.862848+00');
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
