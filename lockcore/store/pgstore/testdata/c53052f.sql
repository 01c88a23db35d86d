SET standard_conforming_strings = on;
CREATE SCHEMA gateway_audit;
CREATE SCHEMA gateway_locks;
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
ALTER TABLE ONLY gateway_audit.usage ATTACH PARTITION gateway_audit.usage_days FOR VALUES IN ('day');
ALTER TABLE ONLY gateway_audit.usage ATTACH PARTITION gateway_audit.usage_hours FOR VALUES IN ('hour');
ALTER TABLE ONLY gateway_audit.usage ATTACH PARTITION gateway_audit.usage_months FOR VALUES IN ('month');
INSERT INTO gateway_audit.additions VALUES ('history', 1, '2026-12-26 06:07:55.175372+00');
INSERT INTO gateway_audit.additions VALUES ('history', 2, '2026-12-26 06:07:55.175372+00');
INSERT INTO gateway_audit.additions VALUES ('lists', 1, '2026-12-26 06:07:55.175372+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 1, '2026-12-26 06:07:55.175372+00');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'gateway', '2FHVJG2V2HGOJHL5KV3WD4TLPX', '{"gateway":"vm-21666","reported":"2026-12-26T06:07:55.739586776Z","written":"2026-12-26T06:07:55.706931673Z","ended":"2026-12-26T06:07:55.739586776Z","complete":true}');
INSERT INTO gateway_audit.lists VALUES ('usage_gaps', 'apart', '2026-12-26', '{"cause":"apart","from":"2026-12-26T00:00:00Z","until":"2026-12-26T23:59:59.999999999Z"}');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'gateway', 'SJ4SHBPHAGTDQI3E2Y6TGBYNZ2', '{"gateway":"","reported":"2026-12-26T06:07:56.697606264Z","written":"2026-12-26T06:07:56.697606264Z","complete":true}');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'store', 'origin', '{"began":"2026-12-26T06:07:55.582629095Z","copied":"2026-12-26T06:07:57.179459189Z","source_used":"2026-12-26T06:07:56.697606264Z"}');
INSERT INTO gateway_audit.lists VALUES ('gateways', 'all', 'IXP4FMPVOVNKICDZTPSX25NQ3B', '{"name":"vm-21741","version":"c53052f","policy_version":"ed5d961de0a5","warnings":[],"problem_count":0,"failing_instances":[],"failing_issuers":[],"started_at":"2026-12-26T06:07:57.512Z","reported_at":"2026-12-26T06:07:57.542Z","uptime_seconds":0,"silent":false,"has_usage_heartbeat":true}');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'gateway', 'IJUTYN4DPCNSBVBS6ITFCS5U5I', '{"gateway":"vm-21741","reported":"2026-12-26T06:07:57.735382509Z","written":"2026-12-26T06:07:57.50323058Z"}');
INSERT INTO gateway_audit.lists VALUES ('jobs', 'f6f310a6-b523-4fe7-9aa2-cc7f38538723', 'nightly', '{"first_attempt":"2026-12-26T06:07:57.961Z","overdue_seconds":129600,"overdue_set":"2026-12-26T06:07:58.619Z","last_success":{"worker":"cron-3 pid 4711","started_at":"2026-12-26T06:07:58.296Z","ended_at":"2026-12-26T06:07:58.617Z","duration_seconds":0.321},"last_failure":{"worker":"cron-3 pid 4711","started_at":"2026-12-26T06:07:57.961Z","ended_at":"2026-12-26T06:07:58.284Z","reason":"exit code 3","duration_seconds":0.323},"period_seconds":43200}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '7d3c6e98-6a1f-4727-bea0-a6befb2a8586', 'cleanup', '{"first_attempt":"2026-12-26T06:07:59.072Z","overdue_seconds":129600,"overdue_set":"2026-12-26T06:07:59.072Z"}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '7d3c6e98-6a1f-4727-bea0-a6befb2a8586', 'backup', '{"first_attempt":"2026-12-26T06:07:58.692Z","overdue_seconds":129600,"overdue_set":"2026-12-26T06:07:59.039Z","last_failure":{"worker":"cron-3 pid 4711","started_at":"2026-12-26T06:07:58.692Z","ended_at":"2026-12-26T06:07:59.037Z","reason":"exit code 1","duration_seconds":0.345}}');
INSERT INTO gateway_audit.lists VALUES ('keys', '7d3c6e98-6a1f-4727-bea0-a6befb2a8586', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-26T06:07:58.689Z","last_used":"2026-12-26T06:08:02.497Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '67ae6752-d28e-4655-8573-df8707f44bea', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-26T06:07:59.457Z","last_used":"2026-12-26T06:08:00.21Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'f6f310a6-b523-4fe7-9aa2-cc7f38538723', 'website', '{"role":"anon","first_used":"2026-12-26T06:07:59.961Z","last_used":"2026-12-26T06:08:00.065Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'f6f310a6-b523-4fe7-9aa2-cc7f38538723', 'leaked', '{"role":"service_role","permissions":["*"],"revoked":true,"first_used":"2026-12-26T06:08:00.257Z","last_used":"2026-12-26T06:08:00.257Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '7d3c6e98-6a1f-4727-bea0-a6befb2a8586', 'deploy', '{"role":"service_role","permissions":["locks.manage"],"expires_at":"2027-03-26T06:07:54Z","old_secret":true,"first_used":"2026-12-26T06:08:00.312Z","last_used":"2026-12-26T06:08:00.312Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'f6f310a6-b523-4fe7-9aa2-cc7f38538723', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2026-12-26T06:07:55.543Z","last_used":"2026-12-26T06:08:01.794Z"}');
INSERT INTO gateway_audit.migrations VALUES (1, '2026-12-26 06:07:55.175372+00');
INSERT INTO gateway_audit.notes VALUES ('inherited', '32');
INSERT INTO gateway_audit.notes VALUES ('gateway:6EKMZQ6WSRNOHKU5YG7XT2EK4G', '25 1798265291750575 1798265303705331 vm-21741');
INSERT INTO gateway_audit.records VALUES (1798265277968476, 'ownership:1', '\x28b52ffd6501f10b9d10007223571c700be88044f3e0c7a3a0483c21df5bc0814f7693dda4e0bbffef15028e6ee07625b68d6ddd969c3c9ef190634cce1644428341c1c182ab316aaa9b29c731cffb84d4f4539e93c4984d7590ec43d63452531b31af72efbc7cdd9713927f3a4e49d2d623d3c5d10edff2c4d34c3cbca24eaad2e0b153c7feb1a030976ca8776eee3ff30fb7a5df24f4f7499dc4509f936db83897716889eddef22d3753dc998df8fdeb31271a160a8663c1a7c7aee5a4d10cff1e3e08b99b139f4a42d44386fae6f8817606dff12e16717bf1d63233af1a71d37e255deab20a0e14b2d13bf7a0317134558b54ec4e47e1a4b2e690bd9bff428008014bb623050733ca28832f570d3763b7746ce6d3bd76ae7534e30c30070c01480b8a452149be90834aacb1941f581c080bc5031e376ae3e152e8fe9df83849784a68bf0ccf9e35e334bf3658135c892d823d3aa3d53efd59a54a59cadfa7b293740e5d7234e6a3154d2020030825207699ca61cc4d9d814520ac635a8209e620d7060d934871cee605c6123d5e0aa80c2728e0fdb9ea16ae12a02c0ce8940f7f284de485e0482d12e6e5bad02009d499e681a40e736eeb0cda0118058766380f5dae0f0c9e481d161f4a65bc10127365781a104d3d63a6dc0e1bd0da301494619b47e9ce47e2e08be0ea50e30c85038f01a63c762d908357c784b730e1f51c9ed524baf2210717da30cea74c5c8942a23a4724e48ca9e6071975cc0a7137176e');
INSERT INTO gateway_audit.records VALUES (-280240282434265, 'ownership:1', '\xb8c1d7b1e8e0b106aacf0e');
INSERT INTO gateway_audit.records VALUES (-239009440634315, 'ownership:1', '\xb8c1d7b1e8e0b106aacf0e');
INSERT INTO gateway_audit.records VALUES (-237623422387372, 'ownership:1', '\xb8c1d7b1e8e0b106aacf0e');
INSERT INTO gateway_audit.records VALUES (-209621648886579, 'ownership:1', '\xb8c1d7b1e8e0b106aacf0e');
INSERT INTO gateway_audit.records VALUES (-190461160635770, 'ownership:1', '\xb8c1d7b1e8e0b106aacf0e');
INSERT INTO gateway_audit.records VALUES (-174574361481574, 'ownership:1', '\xb8c1d7b1e8e0b106aacf0e');
INSERT INTO gateway_audit.records VALUES (-173574454278118, 'ownership:1', '\xb8c1d7b1e8e0b106aacf0e');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xb8c1d7b1e8e0b106aacf0e');
INSERT INTO gateway_audit.records VALUES (-112517946811650, 'ownership:1', '\xb8c1d7b1e8e0b106aacf0e');
INSERT INTO gateway_audit.records VALUES (-90885551174354, 'ownership:1', '\xb8c1d7b1e8e0b106aacf0e');
INSERT INTO gateway_audit.records VALUES (-36518584667619, 'ownership:1', '\xb8c1d7b1e8e0b106aacf0e');
INSERT INTO gateway_audit.records VALUES (-22917710027101, 'ownership:1', '\xb8c1d7b1e8e0b106aacf0e');
INSERT INTO gateway_audit.records VALUES (-13714056692925, 'ownership:1', '\xb8c1d7b1e8e0b106aacf0e');
INSERT INTO gateway_audit.records VALUES (1798265278303295, 'ownership:1', '\x28b52ffd65014203c5090042d2331f506bd801308d63201b83a019bb9fb2e1ceccc08c914d772708b9af99c53e35c7dd73954f3af3c9e2976695d2fbc6a5ae9ac867f620e2d63dc89bc9d671b7a46a2c258a6ca537e99c028840d034a6253860b972a533b174bb63239fee5c4e3f6d34b55cb2180bf488026160342cac0741721c2001c800f2298dd826912c14126a0dc743a5370bb57e7aecf47c100c06838245e3b1101e8e07cd765dd76fa52c113ad6eb8d696e324687fafc8e6bbcd3b3f82afa147c029c9668bc4942ea56ed7136448c6c9d3796e8df7aed1faf0925006110e600e4010f3514000cbb205e00f8ad20cfda8054602c6be15a0a524ed03c18a2f32dc4c14f088e4a887124040e0b62001837305c0041781578228070f55f259093b9fe3b807ae9aa7839a85d66810927b2815c372a445dee49b8f3a0da1e64d42d2b721658f3');
INSERT INTO gateway_audit.records VALUES (-239009440634315, 'ownership:1', '\xfeb080b2e8e0b1069ed101');
INSERT INTO gateway_audit.records VALUES (-205260494912304, 'ownership:1', '\xfeb080b2e8e0b1069ed101');
INSERT INTO gateway_audit.records VALUES (-174574361481574, 'ownership:1', '\xfeb080b2e8e0b1069ed101');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xfeb080b2e8e0b1069ed101');
INSERT INTO gateway_audit.records VALUES (-61088239225698, 'ownership:1', '\xfeb080b2e8e0b1069ed101');
INSERT INTO gateway_audit.records VALUES (1798265278713027, 'ownership:1', '\x28b52ffd65014703850a0002553a1f60896c105d742a33cc3a8b595a1acc3f4922e0a6e4a6243256e009c0250703eb5e34d11c4cc48c78f53988e9dba62f378e88427d623ffe991a4bfc679ea5ebecbd86cfe788b1d2d58cad8bc8bf216f0bf9e9d55bfd7e86f95ef35277b477adb5000d096e631e820216534ce94cefb2883c8f324aef3c9c8e7a31b598c516634a4520092249584420ec41901a07494032c028117b0f2be138e8311a0f65728f526a5a235357c3b048302848301e4cf1682c68b6eb716dadd4e53fba666d4ff3a4e337a88ddb22da4e472e7e106d106c04382ff1386d26a794cc983af3ec0fe1ef6d5a3d5dfe6b13072720c0420860ce0131cbf1000fd50c9014861a3cfc66908755a9d2c8c17263732dbff4ce9c36af86cecbf0e02ce20a857127c491a101609c612e98d0ab7b8200ae017409f167aee70c504b57c570509b59269c6c03b91e15a2827b123a0faa71905197adf05b912f');
INSERT INTO gateway_audit.records VALUES (-254346217556869, 'ownership:1', '\x86b3b2b2e8e0b106c6e109');
INSERT INTO gateway_audit.records VALUES (-239009440634315, 'ownership:1', '\x86b3b2b2e8e0b106c6e109');
INSERT INTO gateway_audit.records VALUES (-174574361481574, 'ownership:1', '\x86b3b2b2e8e0b106c6e109');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\x86b3b2b2e8e0b106c6e109');
INSERT INTO gateway_audit.records VALUES (-154719820270145, 'ownership:1', '\x86b3b2b2e8e0b106c6e109');
INSERT INTO gateway_audit.records VALUES (-147404914415755, 'ownership:1', '\x86b3b2b2e8e0b106c6e109');
INSERT INTO gateway_audit.records VALUES (-49741478492003, 'ownership:1', '\x86b3b2b2e8e0b106c6e109');
INSERT INTO gateway_audit.records VALUES (1798265278664150, 'unchanged:1', '\x28b52ffd4500011001b50600724c261e600bdbb04e3b6b5aa05e75d76ce66b0872d594994999e95a1baa8209e204000f01793cf51218d2a041e3caef4615137d322bca7e576e7de408cf1e4034d202594b4bcb824091e9a740120ac55ea2b463250a621c101683824482a4d5da3a684ac3aafff22ff3e3384d099d2f766e95d575c25cd68cff706f9e36cf86a3d148d07a9ad74c97a14ce403fb14a7ba94f6dc614c9dee7ab4ea03130010c4c11508ae18102312108841e92c080b7ebd0a5ff35a25ba6c3a07efa5755aa307eb727475e59ceb4685a8cb3d09771e54db838cba6505ee7faed6');
INSERT INTO gateway_audit.records VALUES (-174574361481574, 'unchanged:1', '\xacb7acb2e8e0b10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xacb7acb2e8e0b10600');
INSERT INTO gateway_audit.records VALUES (-168317441674834, 'unchanged:1', '\xacb7acb2e8e0b10600');
INSERT INTO gateway_audit.records VALUES (-140762131475341, 'unchanged:1', '\xacb7acb2e8e0b10600');
INSERT INTO gateway_audit.records VALUES (1798265279091596, 'ownership:1', '\x28b52ffd65014403050a00c2d2341f5089d80148d35820600af04bf8b21e5557556dcd6e862b4f3cf8c82cec5303e957ceecd1ec3bdc570e6ace458b5ffd7b82708194e2f38ce262772bc556447fd04c6ab295af762bd99895d1e40eb080a036a6192460b972a573d31493e9b79887bd7339fdb4ae9a72895220d0420e0882e271a01c0489518004200379b83862ab2141340cc6160cc727bd8b98d0d2f4c4ef1a8fc4a3e450090743817d1d655a2a31b2432a5967ab2d446c7e14bf49daec395d3757ce1efa0e7c029c9668fc7b78a1417fc91a2e750c3fa92dccb5c7fce34a052700015381c3c04d0d4500c3328817007e16e40be02206a425431c0a64b4162ea020e504cd8b213aef421c1c85e08a84183742e0a82006807103c3050f845781270008d7fe55023999e7bf03a697ae889703da65009875229bcd75a342d4e59e843b0faaed4146ddb2022f41f1f0');
INSERT INTO gateway_audit.records VALUES (-270550186339423, 'ownership:1', '\x98cee0b2e8e0b106c6d003');
INSERT INTO gateway_audit.records VALUES (-254346217556869, 'ownership:1', '\x98cee0b2e8e0b106c6d003');
INSERT INTO gateway_audit.records VALUES (-208231453891260, 'ownership:1', '\x98cee0b2e8e0b106c6d003');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\x98cee0b2e8e0b106c6d003');
INSERT INTO gateway_audit.records VALUES (-63505781444507, 'ownership:1', '\x98cee0b2e8e0b106c6d003');
INSERT INTO gateway_audit.records VALUES (-49741478492003, 'ownership:1', '\x98cee0b2e8e0b106c6d003');
INSERT INTO gateway_audit.records VALUES (1798265279483407, 'ownership:1', '\x28b52ffd65011d0395090072d3331d600bd800af6233f4e349c773691e847e079e488bc88a5dd023f4cda708792bf4ec868598225153647452327d4e68adf0110b4742a10fee83689c7c8d54e5b995a958bd97eaf2da7c2dbf72cfbb4bbd490c2753ab686a51c24a9aba1add25f2011e040c6f57080d569082143f245798e1a6c13b31bfd45b7324b813b363402a500828959038105f2fd950d4086d62536048e03e40471b1c0907dd5cbe63f4512ec27dea772cc3586b4d2b2ae9b865134dc1c224e204a16440afce4a4d965b6a29cb57070f1712c5ea45ad3f8dbc6a2620b0e206da0331ebf18ac72a0116fed60635f05e1cbb7f1eacac093422b984732d4f7a7b86350f419d2ff0e0ff72b57f9c3e38d80f38e3b2b8c0bc57afe38950e420fd33409dae8ae3a0b6599a706203b91615a2e29e84cc836a0e32eaa0158ad413ac');
INSERT INTO gateway_audit.records VALUES (-206442635738261, 'ownership:1', '\x9eb890b3e8e0b106d2ff03');
INSERT INTO gateway_audit.records VALUES (-194519453142220, 'ownership:1', '\x9eb890b3e8e0b106d2ff03');
INSERT INTO gateway_audit.records VALUES (-185799141195761, 'ownership:1', '\x9eb890b3e8e0b106d2ff03');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\x9eb890b3e8e0b106d2ff03');
INSERT INTO gateway_audit.records VALUES (-169191840493542, 'ownership:1', '\x9eb890b3e8e0b106d2ff03');
INSERT INTO gateway_audit.records VALUES (-63505781444507, 'ownership:1', '\x9eb890b3e8e0b106d2ff03');
INSERT INTO gateway_audit.records VALUES (-49741478492003, 'ownership:1', '\x9eb890b3e8e0b106d2ff03');
INSERT INTO gateway_audit.records VALUES (1798265279507265, 'unchanged:1', '\x28b52ffd450001c600d50500020b211c7009d8011c2d29e2d11ed95cca74aabae0ed6e862bc70ba57fd61401000d01a88d69070b386edce8c4e6b198fe04e9fc1a7885f3a98cd84a784102410ce1b012299a1239a3d07b298deb0dd681e13c52557d5d941be92db6cb6a5fd22db7f94f335eaa59343acc167d059f00a7251aafbb13a4c8e4d8feddd8695253836ee8cdf93d2a1100c67b70e0e58a772d9021ee2e757e4907b9270c82c1122fa42a251e68d7d8de0e415c172d445dee49b8f3a0da1e64d42d2bd403ebde');
INSERT INTO gateway_audit.records VALUES (-185799141195761, 'unchanged:1', '\x82ad93b3e8e0b10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\x82ad93b3e8e0b10600');
INSERT INTO gateway_audit.records VALUES (-170716049474849, 'unchanged:1', '\x82ad93b3e8e0b10600');
INSERT INTO gateway_audit.records VALUES (-144973847185037, 'unchanged:1', '\x82ad93b3e8e0b10600');
INSERT INTO gateway_audit.records VALUES (1798265279594007, 'unchanged:1', '\x28b52ffd4500012b016d060002cc221b8007eddc215a7d1b2142d227e519d46dc96eb39bf90c21a6023b01850480533e2c828323468c30a21d51bc3bef5e73662c8bedbc6b4ef88e9530081c88ac82231d4e63914fcf1a0c293e1706e938a094d0403a1012b9b3743e9f53688c17a3d74a2c46adb1cbdf4fb762ee5b889782ad580b582cbc5afd66833acf95ae37e765a4d1b2f52cc320d4f61b15002bc4c14b08ae8410033f081c11c400c0af0f46b040bce25fc87214c02066e93bffde3aab7ae9ca7839b05d238aeba290a8cb110977c654db838cba6505ec2c97f3');
INSERT INTO gateway_audit.records VALUES (-174574361481574, 'unchanged:1', '\xaef89db3e8e0b10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xaef89db3e8e0b10600');
INSERT INTO gateway_audit.records VALUES (-161624031755204, 'unchanged:1', '\xaef89db3e8e0b10600');
INSERT INTO gateway_audit.records VALUES (-22917710027101, 'unchanged:1', '\xaef89db3e8e0b10600');
INSERT INTO gateway_audit.records VALUES (1798265279940923, 'forwarded:1', '\x28b52ffd45000180020d09009212321c7049d80124313ee730e8045bb690b5aa302f5dae24b7fe1cfcf7154487a6603db32d38f473b984fca8626791735d07192d3544b584706a7fdc45b43bc6de2cacfe765aa78ba957a2c5e8bcce8f177302b060382d8765a080868bc54c94d2d108a877c7695c618515058fe0e0dc9043f0efcf2bed9fba3c5a27fd57312c69cf0618503ada0f07220d1c097d85383824122991584caec92fee85dd5c25bd56e29e226d974fbea42e314b53f01ac50c6202040baf08624f6390db3f0b2db98cb3563b9fba45666f0b1e008159b9ab82cc77770507d525c6e7551206a20744d700ca09cd6bdece95f7441d04205eae80b79ff0ca2143dc60ea78940e42506c6c93306a3d21b73f192dc7577fb4895163f793445d8e48b833a6da1e64d42d2b580f4f5d');
INSERT INTO gateway_audit.records VALUES (-243916780967128, 'forwarded:1', '\xf6a4c8b3e8e0b10698ae0a');
INSERT INTO gateway_audit.records VALUES (-199785162830193, 'forwarded:1', '\xf6a4c8b3e8e0b10698ae0a');
INSERT INTO gateway_audit.records VALUES (-174574361481574, 'forwarded:1', '\xf6a4c8b3e8e0b10698ae0a');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xf6a4c8b3e8e0b10698ae0a');
INSERT INTO gateway_audit.records VALUES (1798265280188931, 'forwarded:1', '\x28b52ffd4500011302050700b20c241b80076c009bc6aa8f968b125a4acb6f679e924b42a4e006fc85e70be5e358ad65700a4ca2a0995fdd3d3589b9f0e51d6395d6ae3a2da53696fde473062021e0a9472b3858ccc1bc77e53f93e1e3c60dc5130c9c2e1651141008ea92b2a43525c373d874751ac182cc9c3b69d3ac4bf4e51f77c3de604ec0a0e1cda03c1ea59dd2b69994c8c829698b8e86d09122bb021a0059ae4997ab82ccf732141dbb13833c911b1e484b5c011427346f703b07dc135e10406f39bddbce792b9b0c613c1a568d92018d30aa302167321943ae1b15a22ef724dc79506d0f32ea9615633728cb');
INSERT INTO gateway_audit.records VALUES (-274235517600554, 'forwarded:1', '\x86c8e6b3e8e0b10694ed07');
INSERT INTO gateway_audit.records VALUES (-174574361481574, 'forwarded:1', '\x86c8e6b3e8e0b10694ed07');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x86c8e6b3e8e0b10694ed07');
INSERT INTO gateway_audit.records VALUES (-19760266938234, 'forwarded:1', '\x86c8e6b3e8e0b10694ed07');
INSERT INTO gateway_audit.records VALUES (1798265280329956, 'unchanged:1', '\x28b52ffd450001ea017d090042d3371f5067ec0081d487879a2afc0866ba25ed5c6e967e29a58d94172a9c99c9851aac1a69845437f128cfdd3f8c931cce33ef9b0168582c86c4c3c514f375f1ddf2547f97bd9d32225fc9daafc7b07b17eb2ee215a16b89a3b682c9bc9e8f7d4aa5ddd92d46b85a023838506ab47950204411457a7bf940e02b8be219a3f10263f18ad114088e91c07712ff9e1bce127024076269fc0d0acc42701e473c481341e100fd19f88abf81b7192bc6b1dfcb756fd91f53f22a97cb15715c51a5e6c6ad16514d98264b05d6e6a25c0c6d3f42ea38be444d3d37bd94eabf33fd2be8d4031a00b92db3c0890532c97d132344133222d728cae5013f855c8107127004cc922012c1ede6df1e316f3937bb35752b81a72a513c88189bb1c3585d99e4ba5121ea724fc29d07d5f620a36e5901a02a1102');
INSERT INTO gateway_audit.records VALUES (-254346217556869, 'unchanged:1', '\xc8e3f7b3e8e0b106d8e808');
INSERT INTO gateway_audit.records VALUES (-237623422387372, 'unchanged:1', '\xc8e3f7b3e8e0b106d8e808');
INSERT INTO gateway_audit.records VALUES (-175990578419848, 'unchanged:1', '\xc8e3f7b3e8e0b106d8e808');
INSERT INTO gateway_audit.records VALUES (-174574361481574, 'unchanged:1', '\xc8e3f7b3e8e0b106d8e808');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xc8e3f7b3e8e0b106d8e808');
INSERT INTO gateway_audit.records VALUES (-49741478492003, 'unchanged:1', '\xc8e3f7b3e8e0b106d8e808');
INSERT INTO gateway_audit.records VALUES (-44943623364800, 'unchanged:1', '\xc8e3f7b3e8e0b106d8e808');
INSERT INTO gateway_audit.records VALUES (1798265282488810, 'ownership:1', '\x28b52ffd45000113010d0600824b211a8007eccc169fd69b71454434cc22233fd94d761383a118d8d40b000901a77d580507376cd868f4b56187afece98a8ecbe8df9c7ed75a38030685ac035118ddf5d4cbfa9ff27fd181380522280804f6758225a1c2a48ca0528dad958e70f92336793ad971db5b079ac1cdc026c05878c5bec8dc91754da4f2f90bf1b5b86cd661cd378802130013c4c11b08ae128871080487fe1a00c6a9c105f4cbab808bf29df16e5e10bd7425bc1cc8ae91c575d142d4e59e843b0faaed4146ddb20240cc908b');
INSERT INTO gateway_audit.records VALUES (-205086160241137, 'ownership:1', '\xd4a7ffb5e8e0b10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xd4a7ffb5e8e0b10600');
INSERT INTO gateway_audit.records VALUES (-66188455145675, 'ownership:1', '\xd4a7ffb5e8e0b10600');
INSERT INTO gateway_audit.records VALUES (-49741478492003, 'ownership:1', '\xd4a7ffb5e8e0b10600');
INSERT INTO gateway_audit.records VALUES (1798265282511773, 'ownership:1', '\x28b52ffd45000101013d060082cb211b8007eddc05abd146a8c2a8e9d718acf59b5c4636f319424c057602850480533eac828323468c307212bd74ddce566c2c8bedac02d977ac041a3020b20ec671b4942eb8acba17e95ed2c1404722380c84edd28fa64866bfec932946d62aeeb7dad39e449c9969caae04cdd066580b582cbc5afb57e6d774bc143adf75deb5fc18ac4c7ece9b0b150001e4e0fbcb29fe0ebe5f6ce96b04189705178caf57a997273cc93177f380e8a52be1e540769904269cc80672dda81075b927e1ce836a7b9051b7ac68657220');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xba8e82b6e8e0b10600');
INSERT INTO gateway_audit.records VALUES (-67829003890096, 'ownership:1', '\xba8e82b6e8e0b10600');
INSERT INTO gateway_audit.records VALUES (-66188455145675, 'ownership:1', '\xba8e82b6e8e0b10600');
INSERT INTO gateway_audit.records VALUES (-49741478492003, 'ownership:1', '\xba8e82b6e8e0b10600');
INSERT INTO gateway_audit.segments VALUES ('forwarded:1', 1798265279856047, 1798265280188931, 1683);
INSERT INTO gateway_audit.segments VALUES ('unchanged:1', 1798265278664150, 1798265280329956, 3572);
INSERT INTO gateway_audit.segments VALUES ('ownership:1', 1798265277848711, 1798265282511773, 8359);
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-26 06:00:00+00', 'f6f310a6-b523-4fe7-9aa2-cc7f38538723', 2, 0, 0, 0, 0, 0, 'address', '127.0.0.1');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-26 06:00:00+00', 'f6f310a6-b523-4fe7-9aa2-cc7f38538723', 3, 1, 1, 11, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-26 06:00:00+00', 'f6f310a6-b523-4fe7-9aa2-cc7f38538723', 3, 0, 1, 0, 0, 0, 'user', '5b5e7207-ffeb-4b31-bf5e-c1f1f26b68c1');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-26 06:00:00+00', 'f6f310a6-b523-4fe7-9aa2-cc7f38538723', 1, 1, 0, 0, 0, 0, 'user', 'fcae9665-d204-48db-a1b6-3a244bcde179');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-26 06:00:00+00', '7d3c6e98-6a1f-4727-bea0-a6befb2a8586', 0, 0, 0, 1, 0, 0, 'key', 'deploy');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-26 06:00:00+00', '67ae6752-d28e-4655-8573-df8707f44bea', 1, 0, 0, 1, 1, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-26 06:00:00+00', '7d3c6e98-6a1f-4727-bea0-a6befb2a8586', 0, 0, 0, 6, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-26 00:00:00+00', 'f6f310a6-b523-4fe7-9aa2-cc7f38538723', 9, 2, 2, 11, 0, 0, 1, 1, 0, 0, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-26 00:00:00+00', '67ae6752-d28e-4655-8573-df8707f44bea', 1, 0, 0, 1, 1, 0, 0, 0, 0, 0, 1, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-26 00:00:00+00', '7d3c6e98-6a1f-4727-bea0-a6befb2a8586', 0, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-26 06:00:00+00', 'f6f310a6-b523-4fe7-9aa2-cc7f38538723', 9, 2, 2, 11, 0, 0, 1, 1, 0, 0, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-26 06:00:00+00', '67ae6752-d28e-4655-8573-df8707f44bea', 1, 0, 0, 1, 1, 0, 0, 0, 0, 0, 1, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-26 06:00:00+00', '7d3c6e98-6a1f-4727-bea0-a6befb2a8586', 0, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', 'f6f310a6-b523-4fe7-9aa2-cc7f38538723', 9, 2, 2, 11, 0, 0, 1, 1, 0, 0, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '67ae6752-d28e-4655-8573-df8707f44bea', 1, 0, 0, 1, 1, 0, 0, 0, 0, 0, 1, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '7d3c6e98-6a1f-4727-bea0-a6befb2a8586', 0, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0);
INSERT INTO gateway_audit.usage_periods VALUES ('month', '2026-12-01 00:00:00+00', 10, 2, 2, 19, 1, 720, 5);
INSERT INTO gateway_audit.usage_periods VALUES ('day', '2026-12-26 00:00:00+00', 10, 2, 2, 19, 1, 720, 5);
INSERT INTO gateway_audit.usage_periods VALUES ('hour', '2026-12-26 06:00:00+00', 10, 2, 2, 19, 1, 2435, 5);
INSERT INTO gateway_audit.usage_writers VALUES ('JDAH6C4FRXGRC5FXFFQKPPJPF6', 1, '2026-12-26 06:07:55.7075+00');
INSERT INTO gateway_audit.usage_writers VALUES ('XPWMHJJ2I4QXFRZUPX2YSE7KP2', 4, '2026-12-26 06:08:07.512331+00');
INSERT INTO gateway_locks.additions VALUES ('days', 1, '2026-12-26 06:07:54.886224+00');
INSERT INTO gateway_locks.additions VALUES ('lines', 1, '2026-12-26 06:07:54.886224+00');
INSERT INTO gateway_locks.days VALUES ('f6f310a6-b523-4fe7-9aa2-cc7f38538723', '1618ed1b-a2a3-c3ff-5d16-1e038c7da46f', '2026-12-26 00:00:00+00', 3);
INSERT INTO gateway_locks.days VALUES ('f6f310a6-b523-4fe7-9aa2-cc7f38538723', '6891b5f5-6195-47ba-363b-10e636543568', '2026-12-26 00:00:00+00', 1);
INSERT INTO gateway_locks.days VALUES ('f6f310a6-b523-4fe7-9aa2-cc7f38538723', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2026-12-26 00:00:00+00', 3);
INSERT INTO gateway_locks.days VALUES ('f6f310a6-b523-4fe7-9aa2-cc7f38538723', 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2026-12-26 00:00:00+00', 2);
INSERT INTO gateway_locks.leases VALUES ('f6f310a6-b523-4fe7-9aa2-cc7f38538723', 'KKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKK', '862f450b-13b0-4e01-948a-c79b973c4bae', 1798265277839419, '2026-12-26 07:07:57.839+00', '2026-12-26 06:07:57.839+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('f6f310a6-b523-4fe7-9aa2-cc7f38538723', 'migration', '0f636e11-306c-43d6-9fc5-26f1324f3a6b', 1798265277867098, '2027-03-26 06:07:57.867+00', '2026-12-26 06:07:57.867+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('f6f310a6-b523-4fe7-9aa2-cc7f38538723', 'nightly.done', '1c3b3c77-fa44-4303-9a4d-e130e5e1c1cd', 1798265278619255, '2026-12-26 18:07:58.619+00', '2026-12-26 06:07:58.617+00', 'cron-3 pid 4711 (started 2026-12-26T06:07:58.296Z)', false);
INSERT INTO gateway_locks.leases VALUES ('67ae6752-d28e-4655-8573-df8707f44bea', 'report:7', '6f6158de-da90-4d74-8b7e-9e85cf86d689', 1798265279461034, '2026-12-26 06:17:59.461+00', '2026-12-26 06:07:59.461+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('f6f310a6-b523-4fe7-9aa2-cc7f38538723', 'report:7', 'de90e86f-e81f-48a1-97db-da74cb03aa81', 1798265277906889, '2026-12-26 06:17:57.906+00', '2026-12-26 06:07:57.906+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.lines VALUES ('f6f310a6-b523-4fe7-9aa2-cc7f38538723', 'report:7', '\x01000001efb9b751427a2b0f6d3f2000000000033761633336336333653763373637643200427a2b0f76e3000043198e0d0cfc8ac4efb9b75100003030363133323439373831643034633200427a2b0f7712000043198e0d0d2aacccefb9b75100003538366537376436633935323566633200427a2b0f773db00043198e0d0d555570efb9b7510000', '2026-12-26 06:10:01.795+00');
INSERT INTO gateway_locks.migrations VALUES (1, '2026-12-26 06:07:54.886224+00');
INSERT INTO gateway_locks.projects VALUES ('7d3c6e98-6a1f-4727-bea0-a6befb2a8586', 1798265282483864, 0, '2026-12-26 06:08:13.643494+00', '2026-12-26 06:08:00+00', 3, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('f6f310a6-b523-4fe7-9aa2-cc7f38538723', 1798265278619255, 4, '2026-12-26 06:08:14.858438+00', '2026-12-26 06:08:00+00', 3, 0, '2026-12-26 06:08:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff0000', 1798265287510389, 0, '2026-12-26 06:08:06.534322+00', '2026-12-26 06:08:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('67ae6752-d28e-4655-8573-df8707f44bea', 1798265279461034, 1, '2026-12-26 06:07:58.492397+00', '2026-12-26 06:07:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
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
CREATE INDEX records_segment_key_idx ON gateway_audit.records USING btree (segment, key);
CREATE INDEX days_by_day ON gateway_locks.days USING btree (day);
CREATE INDEX leases_by_expiry ON gateway_locks.leases USING btree (project, expires_at) WHERE (expires_at IS NOT NULL);
ALTER INDEX gateway_audit.usage_pkey ATTACH PARTITION gateway_audit.usage_days_pkey;
ALTER INDEX gateway_audit.usage_pkey ATTACH PARTITION gateway_audit.usage_hours_pkey;
ALTER INDEX gateway_audit.usage_pkey ATTACH PARTITION gateway_audit.usage_months_pkey;
