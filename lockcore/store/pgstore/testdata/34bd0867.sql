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
INSERT INTO gateway_audit.additions VALUES ('history', 1, '2027-01-02 23:50:06.559383+00');
INSERT INTO gateway_audit.additions VALUES ('history', 2, '2027-01-02 23:50:06.559383+00');
INSERT INTO gateway_audit.additions VALUES ('lists', 1, '2027-01-02 23:50:06.559383+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 1, '2027-01-02 23:50:06.559383+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 2, '2027-01-02 23:50:06.559383+00');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'store', 'origin', '{"began":"2027-01-02T23:50:04.225154103Z","copied":"2027-01-02T23:50:06.620346888Z","source_used":"2027-01-02T23:50:05.829202781Z","unfinished":true,"used_anyway":true}');
INSERT INTO gateway_audit.lists VALUES ('keys', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T23:50:07.624Z","last_used":"2027-01-02T23:50:08.779Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '5e1636ad-3b22-4990-be2c-4147652a18df', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T23:50:09.877Z","last_used":"2027-01-02T23:50:10.542Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '90628042-d930-44e5-b2fd-9f678630518e', 'website', '{"role":"anon","first_used":"2027-01-02T23:50:08.749Z","last_used":"2027-01-02T23:50:08.764Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '90628042-d930-44e5-b2fd-9f678630518e', 'leaked', '{"role":"service_role","permissions":["*"],"revoked":true,"first_used":"2027-01-02T23:50:08.774Z","last_used":"2027-01-02T23:50:08.774Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T23:50:07.67Z","last_used":"2027-01-02T23:50:07.712Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'oauth-client', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T23:50:08.781Z","last_used":"2027-01-02T23:50:08.781Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T23:50:11.148Z","last_used":"2027-01-02T23:50:11.754Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T23:50:07.652Z","last_used":"2027-01-02T23:50:08.743Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '0101c216-d541-4b79-a3d4-397e6053b7d6', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T23:50:08.782Z","last_used":"2027-01-02T23:50:08.789Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '1954461b-3a45-432e-aaf5-ad8e1f0a05ac', 'signup', '{"role":"service_role","permissions":["registry.manage"],"first_used":"2027-01-02T23:50:07.118Z","last_used":"2027-01-02T23:50:07.521Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '90628042-d930-44e5-b2fd-9f678630518e', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-02T23:50:07.577Z","last_used":"2027-01-02T23:50:08.773Z"}');
INSERT INTO gateway_audit.lists VALUES ('registry_receipts', 'all', 'receipts', '{"receipts":[{"number":15,"stamp":"c2a3d57d-fc16-4d60-9d7e-2eef8366e11b","time":"2027-01-02T23:50:07.483Z"}]}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '90628042-d930-44e5-b2fd-9f678630518e', 'nightly', '{"first_attempt":"2027-01-02T23:50:07.635Z","overdue_seconds":129600,"overdue_set":"2027-01-02T23:50:07.641Z","last_success":{"worker":"worker at 127.0.0.1","started_at":"2027-01-02T23:50:07.635Z","ended_at":"2027-01-02T23:50:07.641Z","duration_seconds":0.006},"period_seconds":43200,"start":{"started_at":"2027-01-02T23:50:07.635Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'backup', '{"first_attempt":"2027-01-02T23:50:07.653Z","overdue_seconds":129600,"overdue_set":"2027-01-02T23:50:07.659Z","last_failure":{"worker":"worker at 127.0.0.1","started_at":"2027-01-02T23:50:07.653Z","ended_at":"2027-01-02T23:50:07.659Z","reason":"exit code 1","duration_seconds":0.006},"start":{"started_at":"2027-01-02T23:50:07.653Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'cleanup', '{"first_attempt":"2027-01-02T23:50:07.669Z","overdue_seconds":806400,"overdue_set":"2027-01-02T23:50:07.669Z","start":{"started_at":"2027-01-02T23:50:07.669Z","worker":"cron-3 pid 4711","owner":"666cac0f2efdaab3","expires_at":"2027-01-03T00:50:07.669Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 'export:sk-lockgw_bHwuPYdh8CevRfMbOlas3Zp4tNnOtsnM0eYEa0', '{"first_attempt":"2027-01-02T23:50:07.707Z","overdue_seconds":129600,"overdue_set":"2027-01-02T23:50:07.713Z","last_failure":{"worker":"worker at 127.0.0.1","started_at":"2027-01-02T23:50:07.707Z","ended_at":"2027-01-02T23:50:07.713Z","reason":"rejected sk-[token]","duration_seconds":0.006},"start":{"started_at":"2027-01-02T23:50:07.707Z"}}');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'gateway', 'F4AOP4XH6MPQ332KULPVMGZUXA', '{"gateway":"vm-14449","reported":"2027-01-02T23:51:06.854575138Z","written":"2027-01-02T23:51:06.851945129Z"}');
INSERT INTO gateway_audit.lists VALUES ('admitted', 'all', 'credentials', '[{"project_id":"7b245b59-e93c-4c8e-8164-c3789a74b54a","hash":"2826919122068607782","used":1798933836},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"5094358683095962650","used":1798933836},{"project_id":"0101c216-d541-4b79-a3d4-397e6053b7d6","hash":"10761783919993832340","used":1798933836},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"12214543383663398330","used":1798933836},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"13212596063281102549","used":1798933836},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"14487041679813565236","used":1798933836},{"project_id":"ea19911b-7e46-45a8-a3d9-828ea549db18","hash":"226045565858505941","used":1798933806},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"2413215111569412213","used":1798933806},{"project_id":"0101c216-d541-4b79-a3d4-397e6053b7d6","hash":"3725172201796036684","used":1798933806},{"project_id":"bdb84dd6-2968-4811-9b5b-1608b5e23432","hash":"3790963218661299656","used":1798933806},{"project_id":"7b245b59-e93c-4c8e-8164-c3789a74b54a","hash":"4052658271062926626","used":1798933806},{"project_id":"5e1636ad-3b22-4990-be2c-4147652a18df","hash":"5619352778667026087","used":1798933806},{"project_id":"7b245b59-e93c-4c8e-8164-c3789a74b54a","hash":"6182691050502473702","used":1798933806},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"9923690246677724769","used":1798933806},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"10741073423850726796","used":1798933806},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"11221324357122764688","used":1798933806},{"project_id":"ea19911b-7e46-45a8-a3d9-828ea549db18","hash":"11401548780786181937","used":1798933806},{"project_id":"5e1636ad-3b22-4990-be2c-4147652a18df","hash":"12127188278684037425","used":1798933806},{"project_id":"bdb84dd6-2968-4811-9b5b-1608b5e23432","hash":"12895206568714480979","used":1798933806},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"16469501157459559771","used":1798933806},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"16777557175902273809","used":1798933806,"public":true},{"project_id":"5e1636ad-3b22-4990-be2c-4147652a18df","hash":"18371731704753309425","used":1798933806}]');
INSERT INTO gateway_audit.lists VALUES ('gateways', 'all', 'P7YPZUXDPKPH2FMMM5QNFC6QD7', '{"name":"vm-14449","version":"34bd0867","policy_version":"4e1ea2ab6936","warnings":["requests were billed an estimate in the last five minutes, on /chat (lowered_number): a stream reported a number and later a lower one, and the higher one was billed; have the API send only true totals, or sell another endpoint","requests were billed an estimate in the last five minutes, on /answer (no_number): a response had no whole number in its cost field; check the route''s cost_field, and have the API send its usage in every response, uncompressed. An OpenAI-style chat stream needs stream_options.include_usage","a key with a scope but no list of permissions was used in the last 15 minutes: OAuth''s scope claims (scope, scp) don''t limit a service-role key, so it has all permissions; add permissions to its claims or, if its issuer is in the policy, to that issuer''s rule. The service log has its project and id","policy.yaml:17: name: the value from this \u003c\u003c is ignored because the \u003c\u003c on line 17 comes first, although most YAML tools use the last; replace the \u003c\u003c keys with one list that starts with the anchor that should win, as in \u003c\u003c: [*strict, *base]"],"problem_count":0,"failing_instances":[],"failing_issuers":[],"problems":[],"secret_fingerprints":["12546fc9"],"policy_loaded_at":"2027-01-02T23:50:06.752Z","revocations_digest":"e915041cdf55","signing_keys_digest":"f3c496613e1f","registry_change":15,"open_streams":1,"started_at":"2027-01-02T23:50:06.902Z","reported_at":"2027-01-02T23:51:12.929Z","uptime_seconds":66,"silent":false,"has_usage_heartbeat":true}');
INSERT INTO gateway_audit.migrations VALUES (1, '2027-01-02 23:50:06.559383+00');
INSERT INTO gateway_audit.notes VALUES ('inherited', '32');
INSERT INTO gateway_audit.notes VALUES ('unindexed', '1798933807011644');
INSERT INTO gateway_audit.notes VALUES ('gateway:TTJDQ3DRGIQSQ65GF2MDGQEI66:ids', '97 1798933866102917 1798933888854356 vm-14449');
INSERT INTO gateway_audit.records VALUES (1798933807345868, 'forwarded:1', '\x28b52ffd6501210b450f0012645b1d4013e874511347dd11e929a1f5a841e8ad662f239749bec6df6cef0911a788e015478584c527c5f09e165cdd2d288b1b94ca4f9e429b645daba9c3ab087d6b225c103a2941b46aff997b40c030c078cdbb8688f5ffbaa45d2eb4e5f2d6acbee4549b6312db2f1aa38dcb8cd20fdaeeb9a742b95c9d942cdba3755e8f2f2a7867695f7f994f4183e68d03c7473c0c180c100c0a109335db1ca35c8c9b2fadd8a0174a99c5a65f9b18548e696e63b7bd7a9e336523fca365deba8e265957d48a51ba2317e6458ca2b596c64efe365c8e1653f9e95427ce429ca4d294523f7fb94430383ee2b190707ca898a5b8277992939893a9ccd28bfdb392d753e827157d013a023a33af26360e31c4902d860d6276a7092ae53bdbf26bcfb8d26c96a17671a7b29df4c0783428705c6460403cfc858506c50304067235b774cf899726f7fa82599a8e75ce646a1fae15837c87ac09980a6061285667b59c06f5dd109b973b7b25d95907a1959e64ed93072d20006320521ec1d49d50644d051a1029ce9a07cb12217161c52849a00e8b0fa5314f196e1e4a73ef9e24071b3fa20581e25cf3e4a374df28cecd4349c3539c370f814b4470a3ebf31988c8e144d421f1f1d9f9bc0e3e17676ed05dfbc17911365f9908e0b0b2389e2b51212adc939079508d838c3a6605e43f2ba7');
INSERT INTO gateway_audit.records VALUES (-252445422034444, 'forwarded:1', '\x98c3fda8dd87b206c8bd0f');
INSERT INTO gateway_audit.records VALUES (-207797258787203, 'forwarded:1', '\x98c3fda8dd87b206c8bd0f');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x98c3fda8dd87b206c8bd0f');
INSERT INTO gateway_audit.records VALUES (-164521796922318, 'forwarded:1', '\x98c3fda8dd87b206c8bd0f');
INSERT INTO gateway_audit.records VALUES (-152955414122119, 'forwarded:1', '\x98c3fda8dd87b206c8bd0f');
INSERT INTO gateway_audit.records VALUES (-136770057338860, 'forwarded:1', '\x98c3fda8dd87b206c8bd0f');
INSERT INTO gateway_audit.records VALUES (-135881423654874, 'forwarded:1', '\x98c3fda8dd87b206c8bd0f');
INSERT INTO gateway_audit.records VALUES (-92415332913922, 'forwarded:1', '\x98c3fda8dd87b206c8bd0f');
INSERT INTO gateway_audit.records VALUES (-89274815400597, 'forwarded:1', '\x98c3fda8dd87b206c8bd0f');
INSERT INTO gateway_audit.records VALUES (-22920491238038, 'forwarded:1', '\x98c3fda8dd87b206c8bd0f');
INSERT INTO gateway_audit.records VALUES (1798933807566855, 'forwarded:1', '\x28b52ffd65017b0ded1200326d6e1d4013e874a14ab78d4a122198708a4cb1db757793bd8cdb34fe667b4f88898868da3f501888c377650f73fd9233fddf5749bba935288bd5b0be0f9ecff75404151dc4f774cb2f3eebcae52c2bead59eda96a42c978c9cfe11372d39f7f2c49842c5ace3f3b5ecfe6f05cf1133eeb28c799a24252dae9db45b5e2ea94b380bffbe2c1d5492fd1831c781b72e3b9bb29baa71a6c3a8104a5d5e5096e98465bde55c63c9460e110a1a08163ab51c76ca4cacc5b89dab738e576767dd2554e82033e9768b23e5581d7d6f6ff76052c4e853e16957d9242b41f72a988a12ea3623cd5dfc8d1f74fe54fa9932635967db4a0f72dca4cbdeaca5204bf88fb1e184c59bbc0aba2cf3e4325bf024abba8a9433478323c161a0c530db2ed31c31de1b4cae938cd7b166b5f9ac94fe9b8fa78c147c68bc840083c232672b73a7fd17f74ead750625554e672d9f56923053ea036c0478665e4d641c6288218c9988dfe1bf39486dddb912db6b0d65f99ead63923f8326f0107058d0b0b878443cbc450506c543c4e3183563e9be91294dc6d463c9d234a592db4cf54bcdc3ce82b00d980e146c40abb3e253574c9231152c741253fb262bff4a3d2667684d4020f062205a1a31ab745771ca059432dc3c90343b0f8532047ff823e975cc443cd3cc27aa3400813a24f1e51989acba811b235287c4875271434190608e6f9d40196e1e48b503f946021d468080e244f360afa439e2cf11070814a7e601a976e7d7113c582a88d4e1e24360a90076ebf6708620e670420fc579f3f276dece83c3c169db3ae63e3d2484cd522640389c2c8ed73a2a3c8d7b0d320faa39c8a8ab56371af526');
INSERT INTO gateway_audit.records VALUES (-266471999598888, 'forwarded:1', '\x8ec098a9dd87b206c2a818');
INSERT INTO gateway_audit.records VALUES (-236841816252056, 'forwarded:1', '\x8ec098a9dd87b206c2a818');
INSERT INTO gateway_audit.records VALUES (-231212878850233, 'forwarded:1', '\x8ec098a9dd87b206c2a818');
INSERT INTO gateway_audit.records VALUES (-212250347894674, 'forwarded:1', '\x8ec098a9dd87b206c2a818');
INSERT INTO gateway_audit.records VALUES (-204992532265467, 'forwarded:1', '\x8ec098a9dd87b206c2a818');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x8ec098a9dd87b206c2a818');
INSERT INTO gateway_audit.records VALUES (-152955414122119, 'forwarded:1', '\x8ec098a9dd87b206c2a818');
INSERT INTO gateway_audit.records VALUES (-131504877385584, 'forwarded:1', '\x8ec098a9dd87b206c2a818');
INSERT INTO gateway_audit.records VALUES (-125783253559329, 'forwarded:1', '\x8ec098a9dd87b206c2a818');
INSERT INTO gateway_audit.records VALUES (-63271120987807, 'forwarded:1', '\x8ec098a9dd87b206c2a818');
INSERT INTO gateway_audit.records VALUES (-43723468641538, 'forwarded:1', '\x8ec098a9dd87b206c2a818');
INSERT INTO gateway_audit.records VALUES (-16604556845922, 'forwarded:1', '\x8ec098a9dd87b206c2a818');
INSERT INTO gateway_audit.records VALUES (1798933807595793, 'ownership:1', '\x28b52ffd6501ad03a50800b2d02c1c7037613ca661580b26e2279ff0b575f5af6cb29bd46b7cbcff5fc7018659aa0c0f6f7ddd5deb62c30a51b50d3c6a6c0091c8ba4a43fe71c2c6b0238f84a469e2c3483f86a1cb9f63ee0009018d884589832a2f2f6b8c5ab0fec399d539f77cd7dc7b3d572d160cc2a07054a058206cd5b73b78762075155824040b0542c2953fe5d5d3648e1d940922fdda90e1d9f4dd5abcb59b656f781ace0e76aad39e41edc36834464248824cda0752dd8e50370f610e222070020827b00f81d02ce37d481eef00f825df9fe683a676c64c2e8706b06e1809529c9b37a9f3901e5c114e0f196c08363c0c6124b130404eaf8ec15b187b3dc7b39aa42b1f38b82086719e3271250a897a8e48e88ca9d6838c3a6a050e165585');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'ownership:1', '\xa2849ca9dd87b2069eda01');
INSERT INTO gateway_audit.records VALUES (-193698388627095, 'ownership:1', '\xa2849ca9dd87b2069eda01');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xa2849ca9dd87b2069eda01');
INSERT INTO gateway_audit.records VALUES (-93219846678894, 'ownership:1', '\xa2849ca9dd87b2069eda01');
INSERT INTO gateway_audit.records VALUES (-92816688520984, 'ownership:1', '\xa2849ca9dd87b2069eda01');
INSERT INTO gateway_audit.records VALUES (-15465426296471, 'ownership:1', '\xa2849ca9dd87b2069eda01');
INSERT INTO gateway_audit.records VALUES (1798933807720381, 'ownership:1', '\x28b52ffd6501ec181520004a456c0a20506b4007dbb298fd335b9c2406498490130500212fc96eb2931de35e0044512a9f00a4009b006dcc70a492e4e1cd5828d79abe4b52417f72259a47b8336f356fc9ba6113f7f7a7a26493c8f6d2394731cb0388a0e09969948081155554c1c7da851a16a24a00b66ad67235a2b7736dd69a712618030e09480c0d8942da54512346c7b1cb66c443a2c1e1138947906868f06d5ab8cd7b9ccc3942fa9954e8862eab6fcb516b3dd9b5e0429422f0045c9115317379bc524b8394e708edb1247d6cdac44c341aac8789c30204659062bc60a9954aa34424c465938ae9a353b03e158debf8d4ace7c0f145fea9d2347dd124767722e598eb27c65e9ce65615451a0e280450306ffe4b59a04001a1f0b0b040c12706908603ac9e65a96943efe8197da84619f4ba496314a3523a7cac5db169ebaca8d87972fd5496da1a031f2c3c142060804173991bb14f6abac9ad41c8ac3a9575d2298510a79e6d93db59a0e995b59ede31ab2ce571013fccf8e14d6ba31be1f0eb7337395cdcdf010f1e0104446178a0e030f15e49d71a11254e669dd4eb476b4c36318411b1baf8cb1aa366708d4389dc54aa934ce1a5253f1009ea16be9a5abee88b640c73fe4e9551769761fc4259cf3debd5b7d3afd86614193184cc2ea95c8f9eddb89eb3cec5de828171f0d46f09be9ab5cc2aa49164502e26f57113f982480e9b0b3354c34645bde7b323e7db045c30bbf6b59ef1a1977398cd18d3ab3a19f349ff5fc8a0b96f53ee57d85e37171b179bf752888cbb6b6707f190687070f0dbbc755c7c8a515be61d6ac8bc34295f5297b1d4a7a41f537d5818a2f3163afa1625389c9883694aebedb1e2f9397ac8e6492927b772b273920eefa0533dafd5dd59d8a55f6597b7197dc8c8ef7da7b6239445921c77498d479b2587859b722db7b272c2e980952010e300a8ba013307e3a5ca48d13b150a0a1ea140d3fe6048430ace87c587921e7972536741b2383c95e74292f9a65602c226f165b910e04a2cb6c307e8f490f840522383b422df61386bc538bad101f55d40a79c9a07926264a418d22ae216c61fbfdc02610afef4012ae5dcbc90c878213430dcdf8e615a35bc20608dd0920c38f41e100cd910896570fcbaad1f82f0359c8c413a9173dc1b120da58c0761ccefd72d99e28c79d22aa28712e10b54cab979206946068c49b64450a2231c509402123e50a585c15f2e94e8782138528784197219c12891201f2ee04baf67b8e68146498f8c3c0919cc3543b0799c049008833a3544f3608134190f06cb43bd39c80ce1a0822114269825570c300ccb200566ce360f1a4a7a649016f9446a4daa445262960880156c583731ec8812c641071bd26018fe0de0f15a7f00f2ef5575c05bfa997defb3557dba32060e6c6f4471051412f51c9110664cb51f64d4412b288e0e02');
INSERT INTO gateway_audit.records VALUES (-279083788923937, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-227725605609006, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-211184562318628, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-157539560664192, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-151331379349158, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-129641148533328, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-115778147247072, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-99532632819157, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-99234992153145, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-88114923557756, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-81677060180085, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-80205457123184, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-67972292275371, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-66327187483233, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-63684555579724, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-48993954079403, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-12948751767915, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (-8409076654716, 'ownership:1', '\xfa9eaba9dd87b206a8880d');
INSERT INTO gateway_audit.records VALUES (1798933807735597, 'unchanged:1', '\x28b52ffd65018a0ded1b0002399722308f6c23ec117df792df6365f7a69293da0f9f02234949a1a534b926a08301230c01001947f923690543a12cc985a948b639d552ee69a907352586dd58b13947f85acad74dddccd9273d5fc68b3d3d27ec3c0bd7b522272bf4b609b943be0bce8e5839295bdbd863a48bae8fe3e9547c4f316c672ee5eb815cfc0482961df1fad47fcb1da7c5938ba15aa4e8df097dd3b3766711a4a1f213e6c2809326d22a174dc2811fd6d4a368e96acf6ff5d8de72f4d58ae74fc254e43eb5733a5c658279920b53d1d406073131c100f9663d05d2918b8591780ba49934866250a040805069949a3dd1536cbf39bb2743776ca12b567cab1d4faf6bebeda31eb98fcce4ee6e3097c6362218cb6b3c6b5c9a898846c451619af516c78043e220288ba20291a9bd9b67b359ebccffb71c72f8ef19ee3ac5fda3f0e979fff653ea63f5d230148904c44363f94a05239934269fff3a4ebd663dee96335eff7ebb339438f1b3e4e227189156b96850d2847e99271f64cb149ee38ace0a213ba7ce1c63b5c88f52e73584b853ef6b3ceb2c64a929a6c51a2ab3a39e2a4f3e472175f751eef49494ab5e382ab0b0a9e1fe62599726a0f115c63d2e28970707888a5b6f793f9b89bdf929740f31dc57c54cca21d274c4a994ca4c75458f35c53a9f1763536be19f57dc4d0b1b3762f51a20c3d17cb39e22b158110ec78043a9eac1080a47c4a15a1f07b97f68eb2d926fd6234d3e8f7ce4a3d1695c5643db53df4afbf13e57ccf2130b53b17499f652dea9a1f2717c6f8a2da947b56c15b1ee757514e2476724379290024a3c89ad9e6366aad2fa856dadc2a69222528e30a1b6d2611a6d2080420080643d8134232326679f050e1597e413553a00251a304306788d4a7a4d7be080f3e6614af89f311e33030286c0fd08082b1d5ff8cb9a12c29a27c4c1693670b87d00bc26038254a1e3c3db125619982eb46e1b4003e37041ca50fce16d12f64913254f8f63ab19a28a7950a558790d8c9a46ba2103cf7690666453880eaf5f3e07911ccd6bf1d5232c5c8a53f1d59f41217564ecd686445019aa6b07345d00acf50130c3598d6dd81018a2cf99d3cd57780683b08a12363f36ec1a0290941503a4d3abe19b5723a8f366cf02274d78fd21b109505c2e255e267cd21377e6ac79c24d579ab2fee60c090c301ca7c078854cdcdf3adfc420fb301879033b7ee8031c0252f89ddd80de0390d6d1c2d3b9d7e0f3a0da071975cf0a121ed041');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\xda8cada9dd87b206b0e70c');
INSERT INTO gateway_audit.records VALUES (-265014965627891, 'unchanged:1', '\xda8cada9dd87b206b0e70c');
INSERT INTO gateway_audit.records VALUES (-257896838000590, 'unchanged:1', '\xda8cada9dd87b206b0e70c');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'unchanged:1', '\xda8cada9dd87b206b0e70c');
INSERT INTO gateway_audit.records VALUES (-223499035871441, 'unchanged:1', '\xda8cada9dd87b206b0e70c');
INSERT INTO gateway_audit.records VALUES (-203654661306399, 'unchanged:1', '\xda8cada9dd87b206b0e70c');
INSERT INTO gateway_audit.records VALUES (-199822721367667, 'unchanged:1', '\xda8cada9dd87b206b0e70c');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'unchanged:1', '\xda8cada9dd87b206b0e70c');
INSERT INTO gateway_audit.records VALUES (-180546779010851, 'unchanged:1', '\xda8cada9dd87b206b0e70c');
INSERT INTO gateway_audit.records VALUES (-180139363968912, 'unchanged:1', '\xda8cada9dd87b206b0e70c');
INSERT INTO gateway_audit.records VALUES (-174403248637020, 'unchanged:1', '\xda8cada9dd87b206b0e70c');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xda8cada9dd87b206b0e70c');
INSERT INTO gateway_audit.records VALUES (-167466026825494, 'unchanged:1', '\xda8cada9dd87b206b0e70c');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'unchanged:1', '\xda8cada9dd87b206b0e70c');
INSERT INTO gateway_audit.records VALUES (-81677060180085, 'unchanged:1', '\xda8cada9dd87b206b0e70c');
INSERT INTO gateway_audit.records VALUES (-41249241448525, 'unchanged:1', '\xda8cada9dd87b206b0e70c');
INSERT INTO gateway_audit.records VALUES (-24435896556049, 'unchanged:1', '\xda8cada9dd87b206b0e70c');
INSERT INTO gateway_audit.records VALUES (-20939119965396, 'unchanged:1', '\xda8cada9dd87b206b0e70c');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\x8cf3edaddd87b206cac90c');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x8cf3edaddd87b206cac90c');
INSERT INTO gateway_audit.records VALUES (-160888213390725, 'forwarded:1', '\x8cf3edaddd87b206cac90c');
INSERT INTO gateway_audit.records VALUES (-32040290314020, 'forwarded:1', '\x8cf3edaddd87b206cac90c');
INSERT INTO gateway_audit.records VALUES (-13753951873356, 'forwarded:1', '\x8cf3edaddd87b206cac90c');
INSERT INTO gateway_audit.records VALUES (1798933807698600, 'forwarded:1', '\x28b52ffd6501eb03b50a00121337205087c801136a6a15026b19cad4fa0a1759ec52f6c96eca6f60ad3467a6118401c9ae64aae64b9520d1e22104f944942cc98201ad77167f78687d424d95783b5b55ab4f697739ad6fefedf62c547bf0715b4fd3dfa0039090a082056b4451c218028815b0e84a55d10a0c704fd15bee0cc9eddbdce799ca551f2e091411b41feb82ca29a774c2c2235663601b4978faf7db9d49c9c9cf87c72b109666f1801caf70300e526aa65fc68fd198659421ba9ab34ac68ea3ce388c7367aa7456fa96db2593219de159afda7b5a952ad398f6baa5b5d49c179a275dd98d012c20706200e8f87b1e819a9a339ed44731ac0d10342b79c296215dcbf63d22ec37f11c8ad3e6d9d98da206cff381c530484e65006c700f384149801b704ae3230c2fd6010002aff2440ce0057f56932205d231216a7b02f4607bcdc0febada43d8573e1b4bf616723d2a442df724741e54fb20a3ae5b014d0bee76');
INSERT INTO gateway_audit.records VALUES (-258475418880414, 'forwarded:1', '\xd0caa8a9dd87b206f0a501');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xd0caa8a9dd87b206f0a501');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xd0caa8a9dd87b206f0a501');
INSERT INTO gateway_audit.records VALUES (-109888068588496, 'forwarded:1', '\xd0caa8a9dd87b206f0a501');
INSERT INTO gateway_audit.records VALUES (-81677060180085, 'forwarded:1', '\xd0caa8a9dd87b206f0a501');
INSERT INTO gateway_audit.records VALUES (1798933808750105, 'unchanged:1', '\x28b52ffd6501ca041d0b00f293361d7047e91c1f8a9a8f88ca313712b90b81001c1a239bec2626a556bdf5447b69f26cb9e0400adb6ca739dbb42347374fc8355542f452f6b4ee13562355df53ced4603b1a8bc4000341d05892e2b15864f467136b46f7c887cf69a7a6b4fdf76dad64e527af3e89962a6f254cc99b820024041c55bd32403863c64c63fb9a63b343eada616ef3cce3a7050eb3e9bbd60242300a598ac5f28c030592128f90b42ca960593c1e9d4fdb7bd32bcd4caa9fb51e3996f269493713ddb1b38d9bc1d6907840abb36ac5d0490c933f48a943fed4e7d13a44548d907d3b0e312060420800da1d4dd9b43b27e49fa16b1944d004e33b6c47000927203c804c0834a80cb079093fb50070209fba80927ace3c5c2a695cb6424e5c70e9941527306cdccd1eb003026522d0e017d8524e9a97bef3e61c1c3ca7dd067383cdd9215c49991880dcab5ccc6bd0e8805bb7daa6eb29dc5e2d935c4585a8702f42dea0da838c3a6a0504ad50ca');
INSERT INTO gateway_audit.records VALUES (-211184562318628, 'unchanged:1', '\xb2f8a8aadd87b206bcaf01');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xb2f8a8aadd87b206bcaf01');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'unchanged:1', '\xb2f8a8aadd87b206bcaf01');
INSERT INTO gateway_audit.records VALUES (-129599356473323, 'unchanged:1', '\xb2f8a8aadd87b206bcaf01');
INSERT INTO gateway_audit.records VALUES (-107645924155300, 'unchanged:1', '\xb2f8a8aadd87b206bcaf01');
INSERT INTO gateway_audit.records VALUES (-47318092264585, 'unchanged:1', '\xb2f8a8aadd87b206bcaf01');
INSERT INTO gateway_audit.records VALUES (1798933808788949, 'forwarded:1', '\x28b52ffd6501e5166d21005a450c0b225069d20e004a59b4edfc8f89ec7124d414702e0ac2f825cb9564f74c336c3333fbd4a8009f00af00da7bba8a45a15c278de25d6ec71dd9f95b2bc7202bcec95591c93c6e3b8f4c66e4b2cdafca597e495db61535c75c774d2d7443b73a712a000b0c3c3080299224c112020a9c03cd72e0c1581840f0dd453370c094a3150f0fc6224198beb2073ceeb8c32406f80247c19060389f2016e8117c239f963665b9a995c8f877edd495e55e67392fc5e8a9af39fa0ec7074d02798667662d4e83ebfc5cb2bf73e3c46bcbaeac53522fe603a86d9dae29c5b4747bd672f1c6e3985dd94d51633e5769f7da4ccbc56de67f4d2db38c53797bf9963c6ef738665e409c55d8dd310db7f71fd365b30d8db6a9e535df5343277daa3d68d692574888448ff3721c2ff20a48c25c23ef994549b52be4f3cb38a563aae85aa355865499db728c04472120af40582020bfb07092c1050f54ffc94172f9fa76b7bf95795b7d29f3746e57720dd5a565599db9bcac1dcbeaaccd895deebf5f5dfb59966bdcf2ac35934e5b4a0ba17c53d4ecdf9ff2f44f7aca51abc818d695bed07e3a48621cfc23cb38180c6741611cb0e699e330c002798524ce325a73bc8d26db826ddf692da9bf3923de4446f1dcb8392871499ba78bb1b5ea18dfae15ecb44b653b0f52e350af9038f088c1e2203048f00a060b44426270509f283ea56390240618078321b1388f2840208984a4e13034e0a95738bf90ea6c368d2a05a5f2e26b7b020016180b45834222b1601c0c454302298090200c20168c032321f1938604a27e999e9885db9c9edfaf74726db591ad84d6d29a35e7f5b7142ae540e63e32f5cca62e94721be1bb3db39ba3593b2c6e887d8e8e19b3a81f98090939bf28ca20e52b6f5c6d951e7383d6705959c14c7878da9b65b38f52a41ebfe05bab44866bd7fc7f995acccaf51388a21779131392869348ca931e63ba455b55642695b5a43a6d25bd0f808b20c0420800aee801045f249e71805223743ee77cae6357182c34d265457ccc4f81d4f2ca8ecf4ac44eb5e1307928abcf3d42f8eba5017392be8ecf47828c2c7b51d7407c7145f39d0071efd930fccb31031322a3da0885212178f4183a19f56414d4fc4c13f79e39db3c241dfed18cc1909046b6019283d0c80b8c4c93382537e5d1cb1488e3adc36cb8e6d5a34420d398b7d5cc52f4152c5684705a4e2a34fea2cb12d896813cf58ea5137ba5c0a95e7816090c31137889d3e6c1a9ed49ba73c7045224d721409834f12770244e352f68271c90062c28811e4500582187394977d7f10419a921466110d54cbfc4b9e681710f2a8138668c1b82a9b7c783b2d131ab18a401dda8ad4408a50cc71f9e584a686463a9480d81e7b372e7d388f11467cd4b4637dd0ecebc816bb3e12b3518f29c484d00c53942443f4591434e2ef1117b20eeabe045eeac1e9314c61493308de0f48ebce23344957b123e0faaf120a34e580181d734f6');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'forwarded:1', '\xaad7adaadd87b20680e403');
INSERT INTO gateway_audit.records VALUES (-275108457470238, 'forwarded:1', '\xaad7adaadd87b20680e403');
INSERT INTO gateway_audit.records VALUES (-243761063975864, 'forwarded:1', '\xaad7adaadd87b20680e403');
INSERT INTO gateway_audit.records VALUES (-229817948016751, 'forwarded:1', '\xaad7adaadd87b20680e403');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'forwarded:1', '\xaad7adaadd87b20680e403');
INSERT INTO gateway_audit.records VALUES (-221219690862179, 'forwarded:1', '\xaad7adaadd87b20680e403');
INSERT INTO gateway_audit.records VALUES (-208785867215579, 'forwarded:1', '\xaad7adaadd87b20680e403');
INSERT INTO gateway_audit.records VALUES (-208499792470660, 'forwarded:1', '\xaad7adaadd87b20680e403');
INSERT INTO gateway_audit.records VALUES (-192685757375550, 'forwarded:1', '\xaad7adaadd87b20680e403');
INSERT INTO gateway_audit.records VALUES (-185866204721463, 'forwarded:1', '\xaad7adaadd87b20680e403');
INSERT INTO gateway_audit.records VALUES (-184685009864622, 'forwarded:1', '\xaad7adaadd87b20680e403');
INSERT INTO gateway_audit.records VALUES (-179609732096199, 'forwarded:1', '\xaad7adaadd87b20680e403');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xaad7adaadd87b20680e403');
INSERT INTO gateway_audit.records VALUES (-171992939035132, 'forwarded:1', '\xaad7adaadd87b20680e403');
INSERT INTO gateway_audit.records VALUES (-135235301360737, 'forwarded:1', '\xaad7adaadd87b20680e403');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'forwarded:1', '\xaad7adaadd87b20680e403');
INSERT INTO gateway_audit.records VALUES (-89706425774923, 'forwarded:1', '\xaad7adaadd87b20680e403');
INSERT INTO gateway_audit.records VALUES (-23850930767672, 'forwarded:1', '\xaad7adaadd87b20680e403');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\xaad7adaadd87b20680e403');
INSERT INTO gateway_audit.records VALUES (-2919025238946, 'forwarded:1', '\xaad7adaadd87b20680e403');
INSERT INTO gateway_audit.records VALUES (1798933809940378, 'forwarded:1', '\x28b52ffd6501ce08dd120052e463205049ec204eb985161f61cfe244b0c9e6111d01cf2a4b94dc8892968dccc23e35ec36a9e3959403d8ad6377ecdc6f33e590fb61aeb592e4d54e658c484eda4abcf9119c8820e5e3532cf1f9437c1a880eb6088acc3f87e72343820ea50e5e6c223a98bab40b418fe2f0912139c4c75910e850664cb1b7c5cee94abaac3ca9629677b008f06e5dceaefe56814f55b25c36d83cf5bdcec5ccf21d7cedbc7563499b636975577b11f4c44579073aaff0300fa1f83eb558ebed84ea9354e73a954a3895c798ed2fc7aab8b5e6c93953fbdeaa67084ff89ee75bab735d592a5b550c2a8006b46903721163229b818277a0c659200431ef60810ef695da7511f4280eaebb371509de9b9aeb2e27e313d150fe791e36cec2f8849730189ec2888b21f08a251acc62284cb378de3162c318caa218c62708108298e679efa0034584e6154b3cb4aee6ca1ad9a44953531b9d66b1f0ce1b388d02535ac24bd937c7d90abf742de9dc5e4ab2557075b57b716bce5b72457421ac0894e66ab68658ca7a836edbe7bebf54ff3a9de22b9d27d0176e4a20700208060240f58927b58beb5432d9f866db9f3968c741e00c0440198e158107177733ea10e2036a348b152db362b37d713125c943230670c7e41451700e20670caa911694a20cd0d323c39316837b6a9afccd69bc91dd0fc001ae6c4671d23c987b6adb7f2afcd3031b345f394472e51ff13de22e10e77ca3d4c0b94240fa9c3d61de93ba19c3e05238f03b34c6738c3070ce42232c8038d60fc2f6ed44df7ec9dbc890e1c950892d5719f860ca1a9baddb3ed3a8648c20574485a8724f42e741b50f32ea9e15335e1654');
INSERT INTO gateway_audit.records VALUES (-216706142169842, 'forwarded:1', '\xb49ebaabdd87b206c2df07');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xb49ebaabdd87b206c2df07');
INSERT INTO gateway_audit.records VALUES (-161891355654829, 'forwarded:1', '\xb49ebaabdd87b206c2df07');
INSERT INTO gateway_audit.records VALUES (-124185625809726, 'forwarded:1', '\xb49ebaabdd87b206c2df07');
INSERT INTO gateway_audit.records VALUES (-11389435488311, 'forwarded:1', '\xb49ebaabdd87b206c2df07');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\xb49ebaabdd87b206c2df07');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\xb49ebaabdd87b206c2df07');
INSERT INTO gateway_audit.records VALUES (1798933810543583, 'forwarded:1', '\x28b52ffd450001d002a50a005293381f6067dc000b67f18a8fa8d5984fffae180d4390f5d29290447e7dca166be0138385dbb7cd6a755b1f12968371c8134fe1784858d62af762a6dfe2c730b6bb191787a45bdb19f769c6877863cd60e104d02789f18706e723573e7a9664bc95a43f78a444fe8a980cee56ab2d49914129c07f3e19cdcd5f11958f20a74946721090397832d2aa3d12f14fc80740001a09e9ee4d4381bee39eb64e56a952e5780fc813d101423e003d8986790b9935d7dbb9b0c75404e9648e2b19d8565b67ae1daf6da6741365c9e200d65c4d87f876e3b7acf625196331d76aa7b6d5e48a8ec5d72b26003dc40dfdca3056ce802984a991450f388387450e99e40c8b11780539d6b285fb85f53239ce5ff2082848cd007f9ebf08f25e79b514825a7770ce35706119906e1dc04a80db72b77827f6306e711372793aab265e504a3364620126c940ae1b15a22ef7225c6f506d0f32ea96155383a646');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xbeef83acdd87b206a023');
INSERT INTO gateway_audit.records VALUES (-125421736581516, 'forwarded:1', '\xbeef83acdd87b206a023');
INSERT INTO gateway_audit.records VALUES (-124185625809726, 'forwarded:1', '\xbeef83acdd87b206a023');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\xbeef83acdd87b206a023');
INSERT INTO gateway_audit.records VALUES (1798933811149522, 'forwarded:1', '\x28b52ffd450001b802250b0092d53d1f6067eb600ab76e111651eb514df84905c30a4ee596362933d19aa74120b8138403d5ce5af73286b1797acf9a698be8297bc955f92f85ccadf1fbe5cb5062ca157ebb7e712bba0936ed8daefed85208b9192d8570f004cd7427fe7c8865ca47a6649263a0e4ce4cbc44e44f03788cd48e5ee58e4420873799790ce607bb2311c84f03884cd92cca31cea27831f1c7387c704115731a94011078c669eece8a28d86677e45c165be58e8f3df658cdf3199242fce617cca1309f21697ea061164a64fc3aa9e5ec9af443ddd65cbb21d2f81452fca9f5624fce07b3dbe45007f42aafaee80c358b2931b3c264355d885d21b355c8daaba4a02400298443dc22075339035a10e680747a458e99e5f08a116a0539cfb285f6f5a09724d04d33c8258f8007e9d1afd910f09fe657372985f4d41d1c730d1c5806845b07b012a0b6dc0d5e6e304c56b109f9a689988e89b59724b3b56e5478badc6b70e741b53dc8a85b56f9d341d9');
INSERT INTO gateway_audit.records VALUES (-280632731174283, 'forwarded:1', '\xa4ebcdacdd87b2069240');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xa4ebcdacdd87b2069240');
INSERT INTO gateway_audit.records VALUES (-125421736581516, 'forwarded:1', '\xa4ebcdacdd87b2069240');
INSERT INTO gateway_audit.records VALUES (-101249190630301, 'forwarded:1', '\xa4ebcdacdd87b2069240');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\xa4ebcdacdd87b2069240');
INSERT INTO gateway_audit.records VALUES (1798933811754659, 'forwarded:1', '\x28b52ffd4500019d02bd090042d132206087aa0010654c221688ab40dad8487b15253895c4c80dd91fbd5b0a0814dc0984c717218592be59a7af6ac62b19ce34a95492f552ed3715046172ab27a64d785c35131570292c303a9e41ba7f92ae669644a1c0c54534087b3a6f6649146074bc425c1a08c52006c17089021ac4fc1c2019311e721130e010d3bbfb4c18e89b59228299ae6d3f7af4307a7407430312341607ec2fe9550e32c4b293e49239b5b91672bebffb0ef2bf165ff1f99baa969000d2bc26af55ee94211f29a9ea75224d36d731cef78e9e5809240015841bce228318910103081341e2af22dbccc25dc5b0a782f060d94cf67a214a1248a61978924740416a08f87becd5a148214874078f5c03eb9501d3d601ac048c2d7775f71404932b9a303b935866c22064620126c940ae1b15a22ef724dc79506d0f32ea9615f1f00aa6');
INSERT INTO gateway_audit.records VALUES (-280632731174283, 'forwarded:1', '\xc6da97addd87b2069a2d');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xc6da97addd87b2069a2d');
INSERT INTO gateway_audit.records VALUES (-160888213390725, 'forwarded:1', '\xc6da97addd87b2069a2d');
INSERT INTO gateway_audit.records VALUES (-101249190630301, 'forwarded:1', '\xc6da97addd87b2069a2d');
INSERT INTO gateway_audit.records VALUES (1798933812460742, 'forwarded:1', '\x28b52ffd65011620851e00f27999206049eb105d04891ecd2efa7fdfb4dc21d30af0b0d915111119b9f425aa328401bc98267d8d492c0bcc5b6e5ee8ee532972ee1852fd46afd822f55ebf7bee77ad3b7355ef97ebff6e0ebdd2865a7b23a4b9a3c73e1543b78b53fe52293546e5083cf81646d1c0c5792d39513970c120d09d8551e2019785390e641247d2b4c5d199cdcabd115e8dd9eb7a89a04ee7d01eaa9142a6a82de807b26073524b695acb5354ce834d030f66a13850a12587a1219c0393780498780c1665592444b83851010f60c2b584d214da9250c0acdeb7175b6995334eae542a66f9ac942776e59bda972afb7c65fc9ab2373d653fb3aa5dfc9fda7dd3b35edd8a3d3725b7a7e4fccc55c5d2f913ef2a4ebdcab976d9755927c5fed35ae6ac9cd9ca69553db1b2f2bb672fb395965a9e3eb53560b1f5febb3e8da46098c4315894d34ed3ce830a05139bd3b4851395c334e7d04004251e86a5211c8689e7c0249ec420815924f13cd8344d719a969c03130203612c4cd3e0c23818054f49348545c96c05c32490f7dad6d56a6d742c7428196bb4eb18bda6582974de74c5bdd8d7bbdfb5fa40d0d9a305b5d15adfc81d84c8faba2b6f4d6c3b0d162611105b72f4afca67f59873c6073c1e2f5a8f1fb96d8d10863cf40e6419ec046850471871814d41032383330eca3d712a84d12014245a64a271509669114683500023832b88cd42418c83a128da5ba0713034690052c4982066c0a01d0cd6dd8a10145211461395f5a91aa12953a6b51a5b722ce0c1825978758fb537f8fb883d6ee89b37520d1772aa8c6983ba96ed5ace6915918ee025d8449a6839fba5f8d04f76843ce590b736421642b4982b7fb280832080020800002acb01f060d45aa2bb8e87fe950d68cf06f2b2c9094a5f3367cd4338b59de7a971c9e42d80ac3dd918a48c6acc0c3b880b6bcea218782981cdcae9cad4e1e2c3a7fea72287261bccb20b9d09b8712c57950b07564e00392b6f8b0d4886d094e233cba97667a16598f7ccc1528d3cd8b4f8b3d8bc6557cf84a554fbb3d8bc65ab869e927f6a59305999d5486529cdf7543499996a9ca6d09e104d61a6caa7a9fe964f4d9399a96eaae5b4b853c9e4639629cb89e233a9160117d45422a7076e6074dc0123186f80048629d03e018f210fbaa0e571416f2cde4101c93c5bc07302046a8004688eb29a087ae60af93487a91de0cf2e5e19eddccbc804a7bf03ac68309cf8d1cc60036e449301cd19f0c0a63699ec70366a16db30aa11468ccde6cde83c6904f49473cd7b6c3a1409824439782403ebc58069f4002e0163e0ae2e3e05e15cd1aad99158661984ac059890815c1915a2927b12721e54e341461db5022fa70490');
INSERT INTO gateway_audit.records VALUES (-280632731174283, 'forwarded:1', '\x8cf3edaddd87b206cac90c');
INSERT INTO gateway_audit.records VALUES (-206976411241976, 'forwarded:1', '\x8cf3edaddd87b206cac90c');
INSERT INTO gateway_audit.records VALUES (-200137037682102, 'forwarded:1', '\x8cf3edaddd87b206cac90c');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\x8cf3edaddd87b206cac90c');
INSERT INTO gateway_audit.records VALUES (1798933843156559, 'forwarded:1', '\x28b52ffd6501e8082d140002a97222204fec00fe0de641ba6b0cb28f36db750cf33daaab27db9b12eda01ba906013080694f04b9dd4e7afd1f22d4a693cd567b075b7d7654e8a4eb3a9bda96995dbb5c3fe75e8ce9d8dcc2d8489d91a136dcb8f29c4ee77fe3261395459c4bf4d0d276fe4f3162e7f596cd46766418368f9dba66a1b2e75c1bb7d7e9e4637241ee6e96acdef79a31e8f3bda6cd6e7f5357935157f35c616cafcc3ce86064f51f354a514e7c408ab10bdb25dbbc5651d204313f6238408a7e464f7426dd45f85c33ea6d9ffe635c9986af9049e62c1d64cece3769678b714ebab5961975cc4065a65d6373abace35c670de08259afc6aea8c97969917eb2908ac1fc88d3332946af4e565192c4f293855c2629826814434de715436db2010a4d93431f8387c8e076d0dd5725289e63c97a6db56a302814201c341682848285c561a0a1a0316080fc4b88c03f647430f1236702891ea4e27948c8f34c88142b10e41d13a24013c853c4070479c7a414e53c52fc4831d44fff80241ec681585e721e48fac8bdd55cd964252b71bc01333e0fa7e299d147444f05b7373f936fb555c924d4dde7fa1a646d73fa93533e76cc18649ef02a8b29cd0d5eba4bddb6f99cf4f73c4a7d6da34667ae4d644c277cabf5cb412060428866a1071ef3e63bc54dec91b43341189d40a680b375410c4893104020d317997885f0676aca630102f693019be81c27ecde8e3ba741fc918dcb23422b3c949e9b77a4814bba61eef1509be22fee0cdad8594181442cda2f0294434e0e828e1000e2da300e65931390be3f7b880c5f80a61b8a14cffd58c087f49683bfc8c01830084564d0dee0793b119400edb973e674c8f2a18656fe7013001eba2a2d29a239e664c7902b5121eadc93d03ca8c64146ddb302b47b9c94');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'forwarded:1', '\x9ef990cbdd87b206da8002');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\x9ef990cbdd87b206da8002');
INSERT INTO gateway_audit.records VALUES (-192869174656916, 'forwarded:1', '\x9ef990cbdd87b206da8002');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x9ef990cbdd87b206da8002');
INSERT INTO gateway_audit.records VALUES (-144266705470299, 'forwarded:1', '\x9ef990cbdd87b206da8002');
INSERT INTO gateway_audit.records VALUES (-62535380078257, 'forwarded:1', '\x9ef990cbdd87b206da8002');
INSERT INTO gateway_audit.records VALUES (-32040290314020, 'forwarded:1', '\x9ef990cbdd87b206da8002');
INSERT INTO gateway_audit.records VALUES (-7262090684664, 'forwarded:1', '\x9ef990cbdd87b206da8002');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\x9ef990cbdd87b206da8002');
INSERT INTO gateway_audit.records VALUES (1798933844161963, 'unchanged:1', '\x28b52ffd450001e700350600828b221e80276d00dc2176b58e08606f6231300273ae3393d0e7fe6c131132c40d01850480fd7f467070c5c525cdde96531bb601f59c1ba515717533e046257d972f9240a2402b4816220d839524d44a875a4b0dac0441e91d23d244c85a42ccc18efacdb8c9ccad06797fce6fa32bbfe163a03118dbd95291d435a84fe9762090c330e14d1d080d53a9a23d041300e77bf0f0e5d47b07772fb6e73504e095c50024af57ba6b5e84a4dbaec9c1edd21575b9b8ba72ce75a342d4e59e843b0faaed4146ddb2028e3ec44c');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\xd6d68bccdd87b20600');
INSERT INTO gateway_audit.records VALUES (-243675530438820, 'unchanged:1', '\xd6d68bccdd87b20600');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'unchanged:1', '\xd6d68bccdd87b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xd6d68bccdd87b20600');
INSERT INTO gateway_audit.records VALUES (1798933845173660, 'unchanged:1', '\x28b52ffd450001e8002d0600924b221d7049d8001c818969193223c23f32dcfff79f929b92d2359fbdfffd3401000b019d99560609464e4ef6f296d8edc57f4056cd973d2336f70ae40bd99b6d1a0c41c280758048c71608099138c91827a55390100a874d8f85b7a02e836ea0f464d6b14d5d9eafbc93b560db1ad12cae05dee15ef6da33eea044c7696f21742e64cedaeb95318ee369231300e87b70f1e5f4f70eec5e1ccf6b00c02b8b01485eaf74d7bc0849b75d9383dba52bea727175e59ceb4685a8cb3d09771e54db838cba6505b14f232f');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\xb89687cddd87b20600');
INSERT INTO gateway_audit.records VALUES (-213543431122298, 'unchanged:1', '\xb89687cddd87b20600');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'unchanged:1', '\xb89687cddd87b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xb89687cddd87b20600');
INSERT INTO gateway_audit.records VALUES (1798933846209418, 'unchanged:1', '\x28b52ffd450001aa02e5090032d3341d7037743c220d197cd42ac26c37bd02aa3a3092c88a081952caff738f05cd2433198bc36040812058b495681c9d87b541ccd56f3a8c67250e9594498b2513721eefa2f3d47c49bd1e4b8b8bcb9a355a8ca31edc7ee426dfd1f5a23f55870fbfd17d4afec81240428061e6bc0384244890b8362a514d34201ef64b616cc7df356f5c80b18963a67341211485bdc4d1921b18ed50aca6ce6a6d15b4a3b13e0b6ebf3733a798a22b8bf9708d3a657c6d34ffcbc68b2769366031ac1e142ff13cd11f456cf7fc3a95089df2c2d78cca254c467f0d2300162f93428b056612d867d1e9367902880fb5382281f08044b25f988521cac2c00479000c803e301f82f8d6b7f3e87b70f1e5f4f70eec5e1ccf6b00c02b8b01485eaf74d7bc0849b75d9383dba52bea727175e59ceb4685a8cb3d09771e54db838cba6505904a30b4');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\x94ce85cedd87b206f4ea03');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'unchanged:1', '\x94ce85cedd87b206f4ea03');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\x94ce85cedd87b206f4ea03');
INSERT INTO gateway_audit.records VALUES (-148786075989625, 'unchanged:1', '\x94ce85cedd87b206f4ea03');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'unchanged:1', '\x94ce85cedd87b206f4ea03');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'unchanged:1', '\x94ce85cedd87b206f4ea03');
INSERT INTO gateway_audit.records VALUES (-68600700756510, 'unchanged:1', '\x94ce85cedd87b206f4ea03');
INSERT INTO gateway_audit.records VALUES (1798933846205685, 'ownership:1', '\x28b52ffd65011403d50700c24e281a8007eccc169fd69b71458a3ca3251acf1446368b456c0c6cea0584c938bba2cb5cccd4f0a45bff47a4d3167a96b254adc4c70b91499f5e0012028aaa5e151cdcb06183f10a8fedd3cdec23da99a50b93bc632dfc804121eb40147e269172127fa71b35830ec41788a02010fc8ba7edb9e995669e62275afe8d953c0de966e72223f60da2065b43a2005a9d159f39e8d131e1feba34538baba5ef5dcdeb88d2071e000153171023028443409c063c9b179b3990028c0c030ad24320be0aa2f312c4c119084e1388c108049bfe1a01c6a9c105f4cbab804bf9ce77b724885eba125e0e64d7c8e2ba6821ea724fc29d07d5f620a36e5901344de58c');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xea9385cedd87b206ac9302');
INSERT INTO gateway_audit.records VALUES (-158410098332828, 'ownership:1', '\xea9385cedd87b206ac9302');
INSERT INTO gateway_audit.records VALUES (-134204554787501, 'ownership:1', '\xea9385cedd87b206ac9302');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'ownership:1', '\xea9385cedd87b206ac9302');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'ownership:1', '\xea9385cedd87b206ac9302');
INSERT INTO gateway_audit.records VALUES (1798933846193195, 'renewal:1', '\x28b52ffd4500011001350600828b211c80076c009b14afd69b61454409c4e56c9f42923a572ec2369bb97801000901fc1fade000c78d1b867c6f9c195f3217f59bc9cbe63411cd0b69c0a09076208ac6b394d13269b3cfefa803910a455010089db8f30af61ded99c84cebadd3125b9da75e52f788c88b436fb862482240cef0cc1472cd2be4ab6caacf1a42e9f695cef234d7591d150010c4c115084e0f8891191048603835b8407e79157802c78defcc754bace7a52be0e500764db22e132b8400b96e5488badc9370e741b53dc8a85b56f20e48c8');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'renewal:1', '\xd6d083cedd87b20600');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'renewal:1', '\xd6d083cedd87b20600');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'renewal:1', '\xd6d083cedd87b20600');
INSERT INTO gateway_audit.records VALUES (-52176841280808, 'renewal:1', '\xd6d083cedd87b20600');
INSERT INTO gateway_audit.segments VALUES ('forwarded:1', 1798933807219048, 1798933843156559, 16785);
INSERT INTO gateway_audit.segments VALUES ('unchanged:1', 1798933807630677, 1798933846209418, 7070);
INSERT INTO gateway_audit.segments VALUES ('ownership:1', 1798933807581826, 1798933846205685, 5972);
INSERT INTO gateway_audit.segments VALUES ('renewal:1', 1798933846193195, 1798933846193195, 775);
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 23:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 0, 0, 0, 'key', 'oauth-client');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 23:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 3, 0, 1, 0, 0, 0, 'address', '127.0.0.1');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 23:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 23:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 15, 2, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 23:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 2, 0, 0, 7, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 23:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 23:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 0, 0, 0, 11, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 23:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-02 23:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 2, 1, 1, 9, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-02 00:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 15, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-02 00:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-02 00:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 2, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-02 00:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 11, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-02 00:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 5, 1, 2, 9, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-02 00:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-02 00:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-02 23:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 15, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-02 23:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-02 23:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 2, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-02 23:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 11, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-02 23:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 5, 1, 2, 9, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-02 23:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-02 23:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 15, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 2, 0, 0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 11, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 5, 1, 2, 9, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_periods VALUES ('month', '2027-01-01 00:00:00+00', 33, 4, 4, 28, 1, 1680, 14);
INSERT INTO gateway_audit.usage_periods VALUES ('day', '2027-01-02 00:00:00+00', 33, 4, 4, 28, 1, 1680, 14);
INSERT INTO gateway_audit.usage_periods VALUES ('hour', '2027-01-02 23:00:00+00', 33, 4, 4, 28, 1, 3669, 14);
INSERT INTO gateway_audit.usage_writers VALUES ('TF2TXFDVHYZLB55EWT4OAWLNII', 14, '2027-01-02 23:50:46.85622+00');
INSERT INTO gateway_locks.additions VALUES ('days', 1, '2027-01-02 23:50:06.407814+00');
INSERT INTO gateway_locks.additions VALUES ('lines', 1, '2027-01-02 23:50:06.407814+00');
INSERT INTO gateway_locks.additions VALUES ('windows', 1, '2027-01-02 23:50:06.407814+00');
INSERT INTO gateway_locks.days VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2027-01-02 00:00:00+00', 1);
INSERT INTO gateway_locks.days VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2027-01-02 00:00:00+00', 3);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'KKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKK', '778ea442-7c08-4362-8eae-b26901958866', 1798933807580122, '2027-01-03 00:50:07.58+00', '2027-01-02 23:50:07.58+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'migration', 'e310b63f-a8fd-4782-b3ee-4d9229ef97a7', 1798933807592043, '2027-04-02 23:50:07.592+00', '2027-01-02 23:50:07.592+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('7b245b59-e93c-4c8e-8164-c3789a74b54a', 'report:7', '903a547f-9ce1-4260-b9c1-98a2182ab0e8', 1798933807625810, '2027-01-03 00:00:07.625+00', '2027-01-02 23:50:07.625+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'nightly.done', '5de60b70-2347-458c-837f-01ebc0ec30e8', 1798933807641777, '2027-01-03 11:50:07.641+00', '2027-01-02 23:50:07.641+00', 'worker at 127.0.0.1 (started 2027-01-02T23:50:07.635Z)', false);
INSERT INTO gateway_locks.leases VALUES ('bdb84dd6-2968-4811-9b5b-1608b5e23432', 'sync:sk-lockgw_bHwuPYdh8CevRfMbOlas3Zp4tNnOtsnM0eYEa0', '3c67af40-f8ec-4713-9009-9319af1e4551', 1798933807693067, '2027-01-03 00:00:07.693+00', '2027-01-02 23:50:07.693+00', 'worker sk-lockgw_bHwuPYdh8CevRfMbOlas3Zp4tNnOtsnM0eYEa0', false);
INSERT INTO gateway_locks.leases VALUES ('354e03cf-28dc-46c7-b334-140c1503c9dc', 'cleanup', 'ed82135c-68ce-4c5c-8619-60325da9117f', 1798933807669054, '2027-01-03 00:50:07.669+00', '2027-01-02 23:50:07.669+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'report:7', 'a3457c49-bfcc-451d-8032-46796da6bd2c', 1798933807604558, '2027-01-03 00:00:07.604+00', '2027-01-02 23:50:07.604+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.lines VALUES ('354e03cf-28dc-46c7-b334-140c1503c9dc', 'cleanup', '\x010000019977fb1f427a2d8cf866c000000000003632633164363730623539636436323503427a2d8cf86680004319907baa56ae809977fb1f0000', '2027-01-02 23:51:13.744+00');
INSERT INTO gateway_locks.lines VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'report:7', '\x010000019977fb1f427a2d8d0a000000000000036135323133323431383730343564666300427a2d8d0e3b10004319907bb2c8bd289977fb1f00006132393433643633393535313830393800427a2d8d0e7a10004319907bb3064f149977fb1f00003166646261613431643262626337363400427a2d8d0eb900004319907bb343c3e89977fb1f0000', '2027-01-02 23:52:45.176+00');
INSERT INTO gateway_locks.migrations VALUES (1, '2027-01-02 23:50:06.407814+00');
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff0357', 1798933806497794, 0, '2027-01-02 23:50:05.500296+00', '2027-01-02 23:50:00+00', 4, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff00dc', 1798933876876191, 0, '2027-01-02 23:51:15.884121+00', '2027-01-02 23:51:00+00', 4, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 1798933807641777, 4, '2027-01-02 23:51:20.533022+00', '2027-01-02 23:51:00+00', 0, 0, '2027-01-02 23:50:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('7b245b59-e93c-4c8e-8164-c3789a74b54a', 1798933807625810, 1, '2027-01-02 23:50:06.630021+00', '2027-01-02 23:50:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('354e03cf-28dc-46c7-b334-140c1503c9dc', 1798933846183354, 1, '2027-01-02 23:51:20.534855+00', '2027-01-02 23:51:00+00', 0, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('bdb84dd6-2968-4811-9b5b-1608b5e23432', 1798933807707882, 1, '2027-01-02 23:51:20.534855+00', '2027-01-02 23:51:00+00', 0, 0, '2027-01-02 23:50:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('0101c216-d541-4b79-a3d4-397e6053b7d6', 0, 0, '2027-01-02 23:50:42.154268+00', '1970-01-01 00:00:00+00', 0, 0, '2027-01-02 23:50:00+00', 0, 0);
INSERT INTO gateway_locks.windows VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 3600, 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2027-01-03 00:00:00+00', 1);
INSERT INTO gateway_locks.windows VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 3600, 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2027-01-03 00:00:00+00', 3);
INSERT INTO gateway_locks.windows VALUES ('0101c216-d541-4b79-a3d4-397e6053b7d6', 43200, '30bb5746-c783-a528-e3cc-7d45af494d06', '2027-01-03 00:00:00+00', 2);
INSERT INTO gateway_locks.windows VALUES ('0101c216-d541-4b79-a3d4-397e6053b7d6', 3600, '00000000-0000-0000-0000-000000000000', '2027-01-03 00:00:00+00', 4);
INSERT INTO gateway_registry.changes VALUES (1, '80a06b76-e03a-4934-80ae-1a044f41be8e', '2027-01-02 23:50:07.131+00', 'afe07db5-03cb-494d-a8aa-a08c0ae53648', 'signup', 'fb085498-9530-4764-8017-e40949e22cd5', '', '{"billing_day":17,"burst":20,"concurrent_requests":5,"credits_per_minute":1000,"locks_per_minute":2400,"name":"acme","plan":"pro","requests_per_day":1000000000000,"requests_per_hour":9000,"requests_per_minute":600,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (2, '1d7e569d-7a8e-40a7-a668-0e6124dabf05', '2027-01-02 23:50:07.228+00', '7a354ba3-b5ed-4ea8-a400-f4b6dbdb4daa', 'signup', 'fb085498-9530-4764-8017-e40949e22cd5', 'key_ca55d57408b6eea3', '{"sha256":"ca55d57408b6eea3d9d96507ec8cbba885f1863181e387225fef0ea23dd27dc0","label":"server","last_four":"****","role":"service_role","permissions":["orders","locks.manage"]}');
INSERT INTO gateway_registry.changes VALUES (3, 'e73c56ac-e6de-48e6-ab07-30421efe331a', '2027-01-02 23:50:07.243+00', 'e8e9fff5-fd8c-48f9-bfe4-625b2869e849', 'signup', 'fb085498-9530-4764-8017-e40949e22cd5', 'key_2d2accbdae3b5b6f', '{"sha256":"2d2accbdae3b5b6ff0077dfa0df52ea580c04acd6e47776a2d4f9abe61287cbe","last_four":"CqQ9","role":"anon","expires_at":"2112-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (4, 'a0c7c20b-738a-4d5c-a6df-6b94010d98d7', '2027-01-02 23:50:07.258+00', '283aa4c8-0521-4d5b-90e6-5be3c94f48eb', 'signup', 'fb085498-9530-4764-8017-e40949e22cd5', 'key_6e63632b887e5e7f', '{"sha256":"6e63632b887e5e7fb23504cc663e3e8dd6111fe2a2145f17cc51c943cf16d9ab","label":"leaked","last_four":"YEa0","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (5, 'a1b2f507-f9fd-43d6-b3cb-5a1b3931a368', '2027-01-02 23:50:07.27+00', '96b2c6d7-e508-44fc-a368-04189802856b', 'signup', 'fb085498-9530-4764-8017-e40949e22cd5', 'key_6e63632b887e5e7f', '{"sha256":"6e63632b887e5e7fb23504cc663e3e8dd6111fe2a2145f17cc51c943cf16d9ab","label":"leaked","last_four":"YEa0","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (6, '8cc27c09-a1da-49b7-b629-8df5d2e36c24', '2027-01-02 23:50:07.293+00', '2c7ab5eb-5b70-42d9-874c-faa17703ba4c', 'signup', 'fb085498-9530-4764-8017-e40949e22cd5', 'key_744ee057c3dfbcc2', '{"sha256":"744ee057c3dfbcc2e02bbdd1e93b4bc6c07b79e599820ec4f2bb72e8f4e2fb02","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (7, '42594331-334c-4db8-adc1-1115ba6ffecc', '2027-01-02 23:50:07.31+00', 'e08f6b69-bd19-459a-8703-877f291ee58c', 'signup', 'fb085498-9530-4764-8017-e40949e22cd5', 'key_744ee057c3dfbcc2', '{"sha256":"744ee057c3dfbcc2e02bbdd1e93b4bc6c07b79e599820ec4f2bb72e8f4e2fb02","last_four":"****","role":"service_role","expires_at":"2020-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (8, '251b6778-2af5-4a99-9682-462ce17172aa', '2027-01-02 23:50:07.333+00', '9ecc578b-6591-4d7c-b4ba-fc6a24c27757', 'signup', 'fb085498-9530-4764-8017-e40949e22cd5', 'deploy-1', '{"revoked":true,"signed":true}');
INSERT INTO gateway_registry.changes VALUES (9, '8239765e-3e4b-4d9f-a653-4b94b83ca64c', '2027-01-02 23:50:07.352+00', 'a6d01b2e-31e4-4ae6-abcd-23f274b25951', 'signup', '02a1ebac-6c69-4d06-9824-799605dcaee2', '', '{"name":"gone","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (10, '31ce4d2e-629e-49d9-9c15-1a0a9a1f6c46', '2027-01-02 23:50:07.385+00', 'e54f42fb-5176-48c3-bda1-58f8993ee048', 'signup', '02a1ebac-6c69-4d06-9824-799605dcaee2', 'key_c1f54e61cc4ad3a9', '{"sha256":"c1f54e61cc4ad3a9bab692292c91ea080cfe8534f4fb9d135d78b1d55f3fb424","last_four":"IJWs","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (11, 'c7f4e829-7770-4415-b0a8-5d96bd94f1b1', '2027-01-02 23:50:07.416+00', '2e46e94f-4ea8-4571-9afc-742ae127d904', 'signup', '02a1ebac-6c69-4d06-9824-799605dcaee2', '', '{"name":"gone","plan":"free","removed":true,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (12, '63085536-8a7a-4e23-bc77-a1cff5df70fc', '2027-01-02 23:50:07.416+00', '2e46e94f-4ea8-4571-9afc-742ae127d904', 'signup', '02a1ebac-6c69-4d06-9824-799605dcaee2', 'key_c1f54e61cc4ad3a9', '{"sha256":"c1f54e61cc4ad3a9bab692292c91ea080cfe8534f4fb9d135d78b1d55f3fb424","last_four":"IJWs","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (13, 'e3cd186f-8857-404d-9605-57c35dc24d88', '2027-01-02 23:50:07.436+00', '56bc236a-7490-41d3-9f67-2f7a70ce7b0d', 'signup', '5f629dc5-086c-40a0-a194-cecdc9ae9387', '', '{"name":"unpaid","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (14, '0357d2a7-93fb-429c-9666-61bc6caf4c8d', '2027-01-02 23:50:07.463+00', '52fd5423-992b-4b63-8512-fed7d5f2c661', 'signup', '5f629dc5-086c-40a0-a194-cecdc9ae9387', 'key_21bcefb13a4c6042', '{"sha256":"21bcefb13a4c604217d43f01bd29a7d69fccfdbef11540eed3ecf6b019ea6ba5","last_four":"B0ok","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (15, 'c2a3d57d-fc16-4d60-9d7e-2eef8366e11b', '2027-01-02 23:50:07.483+00', '61fa0dcd-df11-4848-9ccc-1c09a357f44f', 'signup', '5f629dc5-086c-40a0-a194-cecdc9ae9387', '', '{"name":"unpaid","plan":"free","suspended":"fully"}');
INSERT INTO gateway_registry.migrations VALUES (1, '2027-01-02 23:50:06.835766+00');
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
