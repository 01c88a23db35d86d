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
INSERT INTO gateway_audit.additions VALUES ('history', 1, '2027-01-03 07:25:50.450815+00');
INSERT INTO gateway_audit.additions VALUES ('history', 2, '2027-01-03 07:25:50.450815+00');
INSERT INTO gateway_audit.additions VALUES ('lists', 1, '2027-01-03 07:25:50.450815+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 1, '2027-01-03 07:25:50.450815+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 2, '2027-01-03 07:25:50.450815+00');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'store', 'origin', '{"began":"2027-01-03T07:25:47.982039487Z","copied":"2027-01-03T07:25:50.517315799Z","source_used":"2027-01-03T07:25:49.371917347Z","unfinished":true,"used_anyway":true}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-03T07:25:56.789Z","last_used":"2027-01-03T07:25:58.01Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-03T07:25:51.923Z","last_used":"2027-01-03T07:25:54.349Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'oauth-client', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-03T07:25:54.36Z","last_used":"2027-01-03T07:25:54.36Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-03T07:25:52.014Z","last_used":"2027-01-03T07:25:54.21Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-03T07:25:52.067Z","last_used":"2027-01-03T07:25:53.185Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '90628042-d930-44e5-b2fd-9f678630518e', 'leaked', '{"role":"service_role","permissions":["*"],"revoked":true,"first_used":"2027-01-03T07:25:54.342Z","last_used":"2027-01-03T07:25:54.342Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '5e1636ad-3b22-4990-be2c-4147652a18df', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-03T07:25:55.464Z","last_used":"2027-01-03T07:25:55.549Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', 'ae42f6dd-5469-47af-bef6-fd1faeead509', 'signup', '{"role":"service_role","permissions":["registry.manage"],"first_used":"2027-01-03T07:25:51.367Z","last_used":"2027-01-03T07:25:51.804Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '90628042-d930-44e5-b2fd-9f678630518e', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-03T07:25:51.878Z","last_used":"2027-01-03T07:25:54.333Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '90628042-d930-44e5-b2fd-9f678630518e', 'website', '{"role":"anon","first_used":"2027-01-03T07:25:54.243Z","last_used":"2027-01-03T07:25:54.29Z"}');
INSERT INTO gateway_audit.lists VALUES ('keys', '0101c216-d541-4b79-a3d4-397e6053b7d6', 'worker', '{"role":"service_role","permissions":["*"],"first_used":"2027-01-03T07:25:54.368Z","last_used":"2027-01-03T07:25:54.419Z"}');
INSERT INTO gateway_audit.lists VALUES ('usage_state', 'gateway', 'X5SAIFNIAI5K2RWGJXTUZ6DF6R', '{"gateway":"vm-14883","reported":"2027-01-03T07:26:51.021150153Z","written":"2027-01-03T07:26:51.011325314Z"}');
INSERT INTO gateway_audit.lists VALUES ('registry_receipts', 'all', 'receipts', '{"receipts":[{"number":15,"stamp":"582ab0e6-c97c-41c1-a2c4-9524f4329468","time":"2027-01-03T07:25:51.768Z"}]}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '90628042-d930-44e5-b2fd-9f678630518e', 'nightly', '{"first_attempt":"2027-01-03T07:25:51.947Z","overdue_seconds":129600,"overdue_set":"2027-01-03T07:25:51.965Z","last_success":{"worker":"worker at 127.0.0.1","started_at":"2027-01-03T07:25:51.947Z","ended_at":"2027-01-03T07:25:51.965Z","duration_seconds":0.018},"period_seconds":43200,"start":{"started_at":"2027-01-03T07:25:51.947Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'backup', '{"first_attempt":"2027-01-03T07:25:52.02Z","overdue_seconds":129600,"overdue_set":"2027-01-03T07:25:52.031Z","last_failure":{"worker":"worker at 127.0.0.1","started_at":"2027-01-03T07:25:52.02Z","ended_at":"2027-01-03T07:25:52.031Z","reason":"exit code 1","duration_seconds":0.011},"start":{"started_at":"2027-01-03T07:25:52.02Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '354e03cf-28dc-46c7-b334-140c1503c9dc', 'cleanup', '{"first_attempt":"2027-01-03T07:25:52.05Z","overdue_seconds":806400,"overdue_set":"2027-01-03T07:25:52.05Z","start":{"started_at":"2027-01-03T07:25:52.05Z","worker":"cron-3 pid 4711","owner":"f93a8ff6a272191e","expires_at":"2027-01-03T08:25:52.05Z"}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 'export:sk-lockgw_8zeAcKPZu5UHwP9MKKeVln0ReoFzk1ME1hgn5K', '{"first_attempt":"2027-01-03T07:25:52.13Z","overdue_seconds":129600,"overdue_set":"2027-01-03T07:25:52.135Z","last_failure":{"worker":"worker at 127.0.0.1","started_at":"2027-01-03T07:25:52.13Z","ended_at":"2027-01-03T07:25:52.135Z","reason":"rejected sk-[token]","duration_seconds":0.005},"start":{"started_at":"2027-01-03T07:25:52.13Z"}}');
INSERT INTO gateway_audit.lists VALUES ('admitted', 'all', 'credentials', '[{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"4085153261785990561","used":1798961191},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"15084797944590127210","used":1798961191},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"16824145557394266016","used":1798961191},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"13458064479264165126","used":1798961181},{"project_id":"0101c216-d541-4b79-a3d4-397e6053b7d6","hash":"13608415680139075599","used":1798961181},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"14700283810835672273","used":1798961181},{"project_id":"7b245b59-e93c-4c8e-8164-c3789a74b54a","hash":"15140426059828182833","used":1798961181},{"project_id":"0101c216-d541-4b79-a3d4-397e6053b7d6","hash":"1184277313931565052","used":1798961150},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"1718970705895341245","used":1798961150,"public":true},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"1817816332518503637","used":1798961150},{"project_id":"bdb84dd6-2968-4811-9b5b-1608b5e23432","hash":"3844210110762265630","used":1798961150},{"project_id":"ea19911b-7e46-45a8-a3d9-828ea549db18","hash":"6272714470053273428","used":1798961150},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"7777929141384315946","used":1798961150},{"project_id":"5e1636ad-3b22-4990-be2c-4147652a18df","hash":"7885664118529578356","used":1798961150},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"8136743537150921078","used":1798961150},{"project_id":"ea19911b-7e46-45a8-a3d9-828ea549db18","hash":"8366052101166534834","used":1798961150},{"project_id":"5e1636ad-3b22-4990-be2c-4147652a18df","hash":"9994331860320546688","used":1798961150},{"project_id":"7b245b59-e93c-4c8e-8164-c3789a74b54a","hash":"11440845977065514129","used":1798961150},{"project_id":"7b245b59-e93c-4c8e-8164-c3789a74b54a","hash":"12161194114025748717","used":1798961150},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"14433807078100768332","used":1798961150},{"project_id":"ea19911b-7e46-45a8-a3d9-828ea549db18","hash":"14625701064130420588","used":1798961150},{"project_id":"90628042-d930-44e5-b2fd-9f678630518e","hash":"15803978209188341877","used":1798961150},{"project_id":"bdb84dd6-2968-4811-9b5b-1608b5e23432","hash":"15899810106034113585","used":1798961150},{"project_id":"5e1636ad-3b22-4990-be2c-4147652a18df","hash":"16187953264914946976","used":1798961150},{"project_id":"bdb84dd6-2968-4811-9b5b-1608b5e23432","hash":"16774634559091219292","used":1798961150},{"project_id":"354e03cf-28dc-46c7-b334-140c1503c9dc","hash":"16790837720828160348","used":1798961150}]');
INSERT INTO gateway_audit.lists VALUES ('gateways', 'all', 'GZ3XFRHSJJTQHN3VDWNCT5CG2F', '{"name":"vm-14883","version":"fb7b5f39","policy_version":"a1073d5365ab","warnings":["requests were billed an estimate in the last five minutes, on /chat (lowered_number): a stream reported a number and later a lower one, and the higher one was billed; have the API send only true totals, or sell another endpoint","requests were billed an estimate in the last five minutes, on /answer (no_number): a response had no whole number in its cost field; check the route''s cost_field, and have the API send its usage in every response, uncompressed. An OpenAI-style chat stream needs stream_options.include_usage","a key with a scope but no list of permissions was used in the last 15 minutes: OAuth''s scope claims (scope, scp) don''t limit a service-role key, so it has all permissions; add permissions to its claims or, if its issuer is in the policy, to that issuer''s rule. The service log has its project and id","policy.yaml:18: name: the value from this \u003c\u003c is ignored because the \u003c\u003c on line 18 comes first, although most YAML tools use the last; replace the \u003c\u003c keys with one list that starts with the anchor that should win, as in \u003c\u003c: [*strict, *base]"],"problem_count":0,"failing_instances":[],"failing_issuers":[],"problems":[],"secret_fingerprints":["5253d1c9"],"policy_loaded_at":"2027-01-03T07:25:50.826Z","revocations_digest":"e915041cdf55","signing_keys_digest":"b0c403878325","registry_change":15,"open_streams":1,"started_at":"2027-01-03T07:25:51.058Z","reported_at":"2027-01-03T07:26:57.069Z","uptime_seconds":66,"silent":false,"has_usage_heartbeat":true}');
INSERT INTO gateway_audit.migrations VALUES (1, '2027-01-03 07:25:50.450815+00');
INSERT INTO gateway_audit.notes VALUES ('inherited', '32');
INSERT INTO gateway_audit.notes VALUES ('unindexed', '1798961151062200');
INSERT INTO gateway_audit.notes VALUES ('gateway:NYTUGDR4FPI7QRZOO34P2MLIMH:ids', '103 1798961211766108 1798961234279666 vm-14883');
INSERT INTO gateway_audit.records VALUES (1798961151489650, 'forwarded:1', '\x28b52ffd450001f6015d0700c28e2a1e604bd801d02e8e1edd60d728891a10d90138628c6c7399e4bb0900422e079c4bf070f8038340a05113af59ddcfa8e49feebced611b73aab1ab335ea5533905f01090dd8a86d080e4c8112e6b94e8216aaab366ee7bb1d37cacf9a8a16463df98b2cb310ec360c061b1702812bf50604848288e7346f9bf2f54cb763db2e5ac76568d29b5abe83b1b3cc79b040dc214045f419ee1197f427b8736293d53b390ad5535cfa3cc136e33ba140005aea90557d4f5ad330c911c4ef051ea10c4b7b79dc7db83cb2d676dabbbee23ce8710f98a2202e07032e178ad1b159e2ef71adc79506d0f32ea96158fcebbae');
INSERT INTO gateway_audit.records VALUES (-242305376962066, 'forwarded:1', '\xe4d9b186a989b206ee9a02');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xe4d9b186a989b206ee9a02');
INSERT INTO gateway_audit.records VALUES (-172481593706986, 'forwarded:1', '\xe4d9b186a989b206ee9a02');
INSERT INTO gateway_audit.records VALUES (-41440448637690, 'forwarded:1', '\xe4d9b186a989b206ee9a02');
INSERT INTO gateway_audit.records VALUES (1798961151735162, 'forwarded:1', '\x28b52ffd6501110ea51300426f731b4035ed94aea89266d444949d8eb000fd2cd94d768bd2621c15c680bc025c2ca5b2e558692b24c78b71b5dcc929d2a6668af2e5af5fa7f75d4d844e9b427e2fb3a885254d31596cd2f82cc096cc8ffdd6bf063df9237fa8d04c295ca3d567bbba245243acb9028f8aeab67ffb87e620c4676a9f946a3f5a9cc4eb588f906717c8bbb6efd5bd3798eaa4956a255a862feb20749c7c7af0f756dce64585a44dd42e75af5f9958ab24b64aa8d126e37f297078e571418181ce3167bbba2333690d5fcab23ba4128f164267f5c6e40af13314302498890dbaeebf49c504038782fe4564647c4c960c95e2a8d692179b6b6966971b7d33446f53802ff1eed6d81c51730a1624a91e7d2973506bdbb7d0e7f2c93c16d03333b7dcdd85b518dc84f0401303080e080a0807b6eee6bdc9966dfaa896ca735e254feb24e1228c9918e1af0a78ae9d7aae935e4f87fc1117172de5b75a88ad75283fcd39808f8074d7ab8a8e1330011368ec3b01d4d3f04013039a4a5a331911acf7fef27ead92bd85fc4c3afe80c640c3028347c686864404cac0e0b08890d078db431022e94e2a4ea85422adf5ac5be7704245c45f6df75e056e091609da1cd2eaacba7f9fa8715dbe42e49432be5a9de4947ff1ce42023d20e06220caea32092dbe1c1aa04071a2f8c21012b5bb7d1e5130245805327518e203a94aba13f9808452c141228a73f34422bacbbd3c9e25c49b88e2dc3c582a9df4664d2534202c5186370fa4c2f7c28aa3441188e2243e502aef24a600857a7cc41752bdbb2be260008404c865944420caf0e601a9c00151868a2ff0cefb7d70bcb9a25b774708a78c4059cc09b04cdc5026c7732d2a448d7b12360faa75905197ad9ba76af2');
INSERT INTO gateway_audit.records VALUES (-219700129796454, 'forwarded:1', '\xf4d5cf86a989b206aecc18');
INSERT INTO gateway_audit.records VALUES (-204820628981075, 'forwarded:1', '\xf4d5cf86a989b206aecc18');
INSERT INTO gateway_audit.records VALUES (-200455655355725, 'forwarded:1', '\xf4d5cf86a989b206aecc18');
INSERT INTO gateway_audit.records VALUES (-187012878852312, 'forwarded:1', '\xf4d5cf86a989b206aecc18');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xf4d5cf86a989b206aecc18');
INSERT INTO gateway_audit.records VALUES (-172481593706986, 'forwarded:1', '\xf4d5cf86a989b206aecc18');
INSERT INTO gateway_audit.records VALUES (-138863912787394, 'forwarded:1', '\xf4d5cf86a989b206aecc18');
INSERT INTO gateway_audit.records VALUES (-130679903399736, 'forwarded:1', '\xf4d5cf86a989b206aecc18');
INSERT INTO gateway_audit.records VALUES (-97550089253389, 'forwarded:1', '\xf4d5cf86a989b206aecc18');
INSERT INTO gateway_audit.records VALUES (-62192577497810, 'forwarded:1', '\xf4d5cf86a989b206aecc18');
INSERT INTO gateway_audit.records VALUES (-20067942058911, 'forwarded:1', '\xf4d5cf86a989b206aecc18');
INSERT INTO gateway_audit.records VALUES (-2009630757043, 'forwarded:1', '\xf4d5cf86a989b206aecc18');
INSERT INTO gateway_audit.records VALUES (1798961151872459, 'forwarded:1', '\x28b52ffd65019307f50c00b29d4b1e500dd801f43412962664df4dc48d76cf1f49c86eba9bb45f5daa40041a029e76f41a6238bc82f1534355eb3c67a81c9fb2d65d77913b5a9daf95e8b907df6d0fd4d467cd5cf458deecd5ec5a259914ea33d9e8cb7acbedc4bca5c4dcebad73e8c5c8b4d48cebcb6ec94ee420a6dacacbf604391a92dab4faaecb0f6a2572b610a9964f66c4e3da734fb13d2183696c53d232e64b5971ad4ee56a53941c92b6d70a08120672b79d9d7cfac3d2d68f4e3d5e577ad3fad2a9b2683a8d09501190dd7ad53071871d763022da61780d0ac4b028965221e558612bfcd3b548b4baffd4b3a999a28bc602c1e0800222a2b1c040100f120e8c85861b398fd0a73ba936a152e959cb57499db309157d2eab73f2714480a0005b425a9d152b5e9bb4cfa64b75a252ee45abd96029badeab092920e06220623d31cbddc5985c3e5187151ff49134390f05c5b979f1230d7747269ee194320c7fa842522b77ecc50cc2950122c559f3501abdeb73c404e30025c62491e2ac798174decfc1f1e28a6edd1d219e3282643127c0327343591ccf5554881af722ec0daa75905137acf4689935');
INSERT INTO gateway_audit.records VALUES (-199435597987782, 'forwarded:1', '\x96b7e086a989b206f4fc0d');
INSERT INTO gateway_audit.records VALUES (-181737899181806, 'forwarded:1', '\x96b7e086a989b206f4fc0d');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x96b7e086a989b206f4fc0d');
INSERT INTO gateway_audit.records VALUES (-172481593706986, 'forwarded:1', '\x96b7e086a989b206f4fc0d');
INSERT INTO gateway_audit.records VALUES (-111512719594258, 'forwarded:1', '\x96b7e086a989b206f4fc0d');
INSERT INTO gateway_audit.records VALUES (-85707632686057, 'forwarded:1', '\x96b7e086a989b206f4fc0d');
INSERT INTO gateway_audit.records VALUES (-69905123939235, 'forwarded:1', '\x96b7e086a989b206f4fc0d');
INSERT INTO gateway_audit.records VALUES (-507434969104, 'forwarded:1', '\x96b7e086a989b206f4fc0d');
INSERT INTO gateway_audit.records VALUES (1798961151966091, 'ownership:1', '\x28b52ffd6501210c2d12007227621d500f702805e2624302094fc92f610a94c32f49dbc94e7400304f84b1026d756049b63aea3c28080c08f8fb3f824c4408300424182622be61701e148cf7b650d39c4acefe132ff22c86d6204946fb10ea9f3a3bb6755c66eb3136b7367b13399f7c49dc1837f6530b060984830487d25b8d9ac89dec7e463495788ba1674ccaf424d3b25ac8e7ea516679ba9b97d79a5c2964e32b86664d96936b9a17114a35a6672409c17eea724aded9ac5e3cdedd452e496a21cb6a3aada47c5f72452faa460d8f45642c2f977559b39b2ffcbd568c14b30c89c603c43752bbd3cafaea4ff288a63653516f3204494a8e9ff0f8a9d2ee3af07ab315b74b77b79f0f35cdf2398e8fe720a1019b5b531b5bdfd8d133df84986ad2d2a42439497d6c505b012e0490398d1a28eca8a38e3d4e3dce8cd77a99ad9869736fe9b2d9668027400420393c3490b3ab83cb6cfc91742768fc42e3a1e2d94aa1f26ad2e4c91d2a9f4985ed74597c5aad7896cdcb87154639c656011659d122c6542abadb19e17143db9ec4e51472c349f5954d2000030821207631f5c8e8246818d7c4d3e69112f8140ca894f3e60143498decb46cfeb08e61092498975c30ac61d81ba6608399d3e64103a98c378227b54a989736830490caf46ae815d63c6828e99131b7d50cda11c2e28626681e4aaa1e703181924324f9507a47318fc708e2a701c1541e632474c8d8d687914071de3c4a743e12075f94ab438e33140e3c0670f258b5404e5e1d13dec2c0ebb93cab4974e5030e2e90619c4f99b81e8544058e48f819530d0e32ea8e15f2165c2c');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'ownership:1', '\x96eeeb86a989b2068c8c09');
INSERT INTO gateway_audit.records VALUES (-253564167787586, 'ownership:1', '\x96eeeb86a989b2068c8c09');
INSERT INTO gateway_audit.records VALUES (-233670797508988, 'ownership:1', '\x96eeeb86a989b2068c8c09');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'ownership:1', '\x96eeeb86a989b2068c8c09');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'ownership:1', '\x96eeeb86a989b2068c8c09');
INSERT INTO gateway_audit.records VALUES (-193698388627095, 'ownership:1', '\x96eeeb86a989b2068c8c09');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\x96eeeb86a989b2068c8c09');
INSERT INTO gateway_audit.records VALUES (-155450277673266, 'ownership:1', '\x96eeeb86a989b2068c8c09');
INSERT INTO gateway_audit.records VALUES (-151331379349158, 'ownership:1', '\x96eeeb86a989b2068c8c09');
INSERT INTO gateway_audit.records VALUES (-115778147247072, 'ownership:1', '\x96eeeb86a989b2068c8c09');
INSERT INTO gateway_audit.records VALUES (-108163872778853, 'ownership:1', '\x96eeeb86a989b2068c8c09');
INSERT INTO gateway_audit.records VALUES (-73813186766749, 'ownership:1', '\x96eeeb86a989b2068c8c09');
INSERT INTO gateway_audit.records VALUES (-66214902010346, 'ownership:1', '\x96eeeb86a989b2068c8c09');
INSERT INTO gateway_audit.records VALUES (-15465426296471, 'ownership:1', '\x96eeeb86a989b2068c8c09');
INSERT INTO gateway_audit.records VALUES (1798961151945231, 'unchanged:1', '\x28b52ffd450001df0055060072cb221d6009db01008b1aaafd586fe57b55982411acd9ed70a5690332889b1806000b25f9c4bfc050f0432901e5742bda01a114e5341a4ec30f2c7fc4f8c43ff516cd99339c481c38d14ad342f4b49f50a6017902c420c11529654fcd67992eb67d2fb575d25b420a692ac6c4d6eb930ca20265c12770cef08c1d7ddfd2cce3acf11eca365f8d71ad9ddf663a2e14004d6405de0c093300f1721abc56c81017983ae7a483f0138393d7c090177dc00c4129f14bbb06f67600e2ba6821ea724fc29d07d5f620a36e5901f327db03');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'unchanged:1', '\x9ea8e986a989b20600');
INSERT INTO gateway_audit.records VALUES (-213976395922765, 'unchanged:1', '\x9ea8e986a989b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\x9ea8e986a989b20600');
INSERT INTO gateway_audit.records VALUES (-41249241448525, 'unchanged:1', '\x9ea8e986a989b20600');
INSERT INTO gateway_audit.records VALUES (1798961152160021, 'unchanged:1', '\x28b52ffd6501ab0be5170072b08122308fda0b1e5117ac7afc839b88d26693152720ed596e2e496ee4c7778aea60806115ba20768fc2994c18e4711a486acedb66d296acc8bb8fdd1463730b21d3361fa7ed5e556fdff5d479f3630d7bd523f3ccc83e31645c2e93edba9c91529ad6973fb49e1d6b44af1722468c0c738a6c95b34ebfeba87812072ff74ecedea7b7bd9bd0a24a7d6475c64f67f86bb92555eb68689ec47918505279b4a6a29270e0cdbcacfc1febd4746d894c2dc74fc5a8cc8f8cf976ebba52365c23e13090c76938b9c1452424181cafc2dec4d18f87e2443c8aa32269cec4a0408100a151cd9a88dfa967d4f52626f131ef91bdc7a8be1a3e6be76d2b6d2f9b96cc54ddcd701e466240381486f19ef1542420188f46e354d8a334061a101799b0892692c9aa1ba145bab8df336cdd6384aa78214a89513149d1932a52ce5eb5207e2ace04121179a8505e43e1a45276edbd2a4ee418a57c914d93eaee57fc0da585543c89c5a3351515b4bce8a55fa9143fbda3ea625cca112ae778bd7b4fadd04aa90b7aafdffa5fdb1d36620b97718cba5ee2e367f6a8012e1abb162b424cb02eaaca35ed26e59a54952fef85a404169a19ee3d14f6540218bae4924b23653c8cf11ac72d1593e7c121d238f6289427a138146f69ca55ab15e3e818f4981e33e6ba43c4b9904a6fb5b9d87dd1f448e8d1a9b0899ad8ea9b43ddfc55374c6f0c5b728c0c37856d29bffb0a5b2080420011440fda694ee39d753dcf6ac0c525e944151d80120d401b7d67341b823f1409ff23c66365404008dc1581c1c9e0d690cd0312c2da27c0ed341b38da7200cd2903c29421f1879bd2ad32484e68df7e00308ac30529c3f107b84803ec264aa61ec786661023cd0b23c5ca6360d574d3e661491fd906d4e106cb67a9e408f08a371761df539c370fea9514fe582127aef777ba9213e0578cf7c7114d0b8c9c01caccafb36fc6f7c67ad81018a0afd953e655a07309f5c41b046030a7091e8c006cfa0c814bcc7a037abd2a7f5eaf60e7cd9e151734e9c5bfc706c02a97569749ae4785a8702fc27a836a1e64d4192b9e16c4dd');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\xaac48387a989b206bce712');
INSERT INTO gateway_audit.records VALUES (-260128769007174, 'unchanged:1', '\xaac48387a989b206bce712');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'unchanged:1', '\xaac48387a989b206bce712');
INSERT INTO gateway_audit.records VALUES (-181868270350074, 'unchanged:1', '\xaac48387a989b206bce712');
INSERT INTO gateway_audit.records VALUES (-180139363968912, 'unchanged:1', '\xaac48387a989b206bce712');
INSERT INTO gateway_audit.records VALUES (-174403248637020, 'unchanged:1', '\xaac48387a989b206bce712');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xaac48387a989b206bce712');
INSERT INTO gateway_audit.records VALUES (-139218631252771, 'unchanged:1', '\xaac48387a989b206bce712');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'unchanged:1', '\xaac48387a989b206bce712');
INSERT INTO gateway_audit.records VALUES (-113477814691920, 'unchanged:1', '\xaac48387a989b206bce712');
INSERT INTO gateway_audit.records VALUES (-64747818969159, 'unchanged:1', '\xaac48387a989b206bce712');
INSERT INTO gateway_audit.records VALUES (-62550799905303, 'unchanged:1', '\xaac48387a989b206bce712');
INSERT INTO gateway_audit.records VALUES (-41433023998410, 'unchanged:1', '\xaac48387a989b206bce712');
INSERT INTO gateway_audit.records VALUES (-14260750493316, 'unchanged:1', '\xaac48387a989b206bce712');
INSERT INTO gateway_audit.records VALUES (-2847061581258, 'unchanged:1', '\xaac48387a989b206bce712');
INSERT INTO gateway_audit.records VALUES (1798961152171025, 'ownership:1', '\x28b52ffd65018f126d180012f37b1e500dd801cfc01bd67780bb6e22603200a0f4c96eb23bc176795324841002797db01b2ef3315f395e12a7912bc474ea84823dc44b65c4e49436da898599be92395a8a94ebb5ecdadfa31fdb6bfbfd9a977d4ca3cf367995bd5f99a9f598a470119b49d4f987721eb25bdee5bde2ff923c63d7f8ebc0d05890408e8dd98e87083ac5f0526f297c44ea3db52ef5d6bab5db7a1e9cdfebf69fce95d57d333d6ae4da3111ed91f9c5b387b751f5af17d9a495147199b3f99e901f1fa8a7b887ec64b74b9e2542baf8d8972b6a7942a8122d9b188376475e27a3bdcfba37e0f418548ed5f0243ead3073cbdd5d588bc14d82097440c1300a130d989a88b6b8f155d9f275e75ace8fc5e7a8975332db9b3179729e45744ea17248a5395aca99e5289f2ffb568f4fbf455be35c747fd848382527f90a042118ed63dc575312ba8450a693ca917b21352d3d87149f352ccedf793cea9d1d561a060b81c5410805242d180b07848706c440501a06dfa7da8fcebb4f8a2d6f293ce60b3f695d325386a0b64903a858a4bb5e2540dc61871d8d7b7ef4f12f1a1aee1dbf7fb3e15d6bc0295808c85268301863b624753fefbb5ad2c2c3812185011d303422cc7993b6674caf34b3541bd632c7b1924943bab9dec7aa67072e6391d136905667d5a41863efe9f3a0ea35a58e5fcbb270a137f4564a782010e304886c0031d5c880db0a3906860013169d82c04c267de104fad48831b10b1df1052ae58b3f903423a74ac9fe12eb344f287888024dfbc1a0430a2486c507921a99b9414208055d3980c636746ddaa94810b10be8f490f8441ae39959e41b4960a1eb090305cc9c9b0792c209a488843b6d60fe10750b8414f8b91fa03ba69c9b07921a99296003a1a623cc088383776bd942e4d684ec80a43338b0ee5c43205fbfd918a44c44cb1ee48680f434ca1184038b01a421aea17e44687a9721d522ca3f69c0710395726e1e488a910546d4ee310ae0af086e0893568cb0a5534e35ef82769ec20eee20385db0c10a021bff11c53815b8c0be578b8b733663febd60fa74454c0e68cb80e27a1412951c91b0664cb51f64d4312b21f88a83');
INSERT INTO gateway_audit.records VALUES (-211184562318628, 'ownership:1', '\xa2f08487a989b2069a9412');
INSERT INTO gateway_audit.records VALUES (-205586120733561, 'ownership:1', '\xa2f08487a989b2069a9412');
INSERT INTO gateway_audit.records VALUES (-201359566913114, 'ownership:1', '\xa2f08487a989b2069a9412');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'ownership:1', '\xa2f08487a989b2069a9412');
INSERT INTO gateway_audit.records VALUES (-187368597496926, 'ownership:1', '\xa2f08487a989b2069a9412');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xa2f08487a989b2069a9412');
INSERT INTO gateway_audit.records VALUES (-164248009487849, 'ownership:1', '\xa2f08487a989b2069a9412');
INSERT INTO gateway_audit.records VALUES (-135924938676224, 'ownership:1', '\xa2f08487a989b2069a9412');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'ownership:1', '\xa2f08487a989b2069a9412');
INSERT INTO gateway_audit.records VALUES (-129641148533328, 'ownership:1', '\xa2f08487a989b2069a9412');
INSERT INTO gateway_audit.records VALUES (-107846632193745, 'ownership:1', '\xa2f08487a989b2069a9412');
INSERT INTO gateway_audit.records VALUES (-87894676180416, 'ownership:1', '\xa2f08487a989b2069a9412');
INSERT INTO gateway_audit.records VALUES (-63397586142637, 'ownership:1', '\xa2f08487a989b2069a9412');
INSERT INTO gateway_audit.records VALUES (-31336961146427, 'ownership:1', '\xa2f08487a989b2069a9412');
INSERT INTO gateway_audit.records VALUES (-14260750493316, 'ownership:1', '\xa2f08487a989b2069a9412');
INSERT INTO gateway_audit.records VALUES (-9765935496329, 'ownership:1', '\xa2f08487a989b2069a9412');
INSERT INTO gateway_audit.records VALUES (-596293170739, 'ownership:1', '\xa2f08487a989b2069a9412');
INSERT INTO gateway_audit.records VALUES (1798961152182417, 'forwarded:1', '\x28b52ffd6501320a95120072e15b21506bdb338da743b88150186e22a21431028668b3945cda9414f424345655b95003edeebf9cc9eb2c5d9d7a639c69c8a82e74fc08957b0f19ed5d5eaa9a305aa380340ec4bdc672200f0343047a411ce459bc8782d11a5f03825ed4b2daf4adcc75cbe6bf7829f4a50b732d427d0da172863575b1929c48d9dca494062422dc02a2138e018152baaa8d10b75840181dcda3f5f23c9a85c60269aa6d6e6d9714b3664e1be3fa74dc7c84ad75215aec6fdd4bcd0a7f27cf4f90c7f11c0479094fb2248ec659cf399ee239ebada27fd5c9aaff25f5daae5dbb091fb1e36210c25faff8523d29330011892a9ac085e749c066006109bc2a052d89d350b03b526c343cbba2d85bb37393aa7aff4e5d12e75968f6f3a24a2aa9f46ae221ac85834422b26952ddcd14626d132b1e1e0362698e07e7f1188fc66119f1bec43c95224bec51d511bafa45e51c72e61862d67fd4a96c5ad22e9d059ca8899d36d73d8631ee15becd47d60cc2d5cc20f38ef96a0b5620b0420099ba030b54eaa540811782a79b183d8e80a438d17c5814810f5413ab4867954ae25c3403ebb37924714094467963232b6204c250c4c01c6e771cd91b4242ea30f1e59bcee1a7ce891f192059048e111881c4c2bf409ac427350072b8996eb847424650eae8ba4d5c4ca02427527b46d64dd56321df2318d146a89855f6b0791cd7d8b3870430ba73284e9b6747dd2862f03c1d580c1a1eb8c13dea048504b831a7343822f8b136022079554fc4285ef099d5a44b81949810958d0149623bcfc0fcbada43d8179f1b4bb62de4aaa81055dc9350f3a09a0e32ea8415a41fcd1d');
INSERT INTO gateway_audit.records VALUES (-281446647903594, 'forwarded:1', '\xa2a28687a989b206d6a30c');
INSERT INTO gateway_audit.records VALUES (-211255171567013, 'forwarded:1', '\xa2a28687a989b206d6a30c');
INSERT INTO gateway_audit.records VALUES (-201359566913114, 'forwarded:1', '\xa2a28687a989b206d6a30c');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xa2a28687a989b206d6a30c');
INSERT INTO gateway_audit.records VALUES (-190073282311491, 'forwarded:1', '\xa2a28687a989b206d6a30c');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xa2a28687a989b206d6a30c');
INSERT INTO gateway_audit.records VALUES (-111802402197359, 'forwarded:1', '\xa2a28687a989b206d6a30c');
INSERT INTO gateway_audit.records VALUES (-44210351175785, 'forwarded:1', '\xa2a28687a989b206d6a30c');
INSERT INTO gateway_audit.records VALUES (-25570869236097, 'forwarded:1', '\xa2a28687a989b206d6a30c');
INSERT INTO gateway_audit.records VALUES (-14260750493316, 'forwarded:1', '\xa2a28687a989b206d6a30c');
INSERT INTO gateway_audit.records VALUES (1798961153190914, 'ownership:1', '\x28b52ffd45000105016d0600e24b231d902769009bd612d7ad23c7375982fadf894c3b3725654e7a6ae9fa9713000901c89cafc3c18b152be68e57f4a09deefef4dfc3c7e4c0eecbfd260bc8902860152092e38db8d3a2196fe330c91406092271302408418240384c3c449b6d5fad7deae72cde73b5082537ea3be4557e412df40a630268752b732403294a860e53219b5cf6ce4ae52ce330fcb40b150005e4e0ffcb29ff0ede5f6ced6b08e09785119caf57b1972744c9517beb80eaa52be3e5c0769900669dc86673dda81075b917e17a836a7b9051b7ac9a18faef');
INSERT INTO gateway_audit.records VALUES (-201359566913114, 'ownership:1', '\x84b08188a989b20600');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'ownership:1', '\x84b08188a989b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\x84b08188a989b20600');
INSERT INTO gateway_audit.records VALUES (-141365010804334, 'ownership:1', '\x84b08188a989b20600');
INSERT INTO gateway_audit.records VALUES (1798961153196030, 'forwarded:1', '\x28b52ffd4500011301fd0700628e2c2160499c00aa51041da83400d476d90ae1121208c9deb4b965fa2432332310951c0c008be3e94826a2e890cfc04122b01c4babfa77408d41b5b69e4d02aba65f7fe832635ffe996bae6f444e840c231ea2e31dce0325113ad110a124eed7b59d7a4f9a34f53e005940c44223900141bf48f1241a842222281e85554b6d64a5297b2aacb8fcdbcac6dc26837035052aed7895dbd3f2e37dad054af39acd304c63b5f0e135d999241ddc95da4b2733a396b87419002ac4e019c4c004c8a1606fb0f69e201801a897e39d576fbd44f607c53805c51e3809a3da131270ea754e182f6ab080c3de04676002996ca0d68d0a4f977b0dee3ca8b6071975cb0a28677024');
INSERT INTO gateway_audit.records VALUES (-201359566913114, 'forwarded:1', '\xfcff8188a989b20600');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xfcff8188a989b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xfcff8188a989b20600');
INSERT INTO gateway_audit.records VALUES (-37788000103136, 'forwarded:1', '\xfcff8188a989b20600');
INSERT INTO gateway_audit.records VALUES (1798961154226939, 'unchanged:1', '\x28b52ffd6501ca043d0b00c293361f6069d8002f0db43faca6f0637c6ee62758ee37bdb9b42984d735487c9fcf19b82fc81c0f3a1aeb50ba677f533219848d32ad9ba15308f77825bdb518ef5786a9ae94aa20a606438120581c0a1849271414ef8328132792c87f10ae2e1e15c2ad12618ca1dec95c77867aa8799db6366304012c04e4aee21d2460797949464f1684f6989f9b8388d4aa34f0f36210931eedb038f2128a84170889d5086eab93a40d12850237c5f9837cc5d34c7689911eb7358770bef5e4ee71f737458fe11843ba40fef097f8306b881332b59754ad3b36bdb76ed7dd9eb45b3220504208005a1e4999c98c2ce49fa6ab5944e804e33b6c47003927201a40e608345806d88c849f2ee0d2100003201f5d40fb2a459c79c054aab867819cb8e0de292b27309cb89b3f601f02e544a0812fb8480d352f7de7cd3938384ebb1fcc1d9bf38628f232b50059a2b998c1a0d115b70eb045d753b8bd4a26b91e15a2e69e84e741350e32ea8c15d3962243');
INSERT INTO gateway_audit.records VALUES (-216049487291003, 'unchanged:1', '\xf6ebff88a989b206f0b302');
INSERT INTO gateway_audit.records VALUES (-211184562318628, 'unchanged:1', '\xf6ebff88a989b206f0b302');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xf6ebff88a989b206f0b302');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'unchanged:1', '\xf6ebff88a989b206f0b302');
INSERT INTO gateway_audit.records VALUES (-104367645512522, 'unchanged:1', '\xf6ebff88a989b206f0b302');
INSERT INTO gateway_audit.records VALUES (-88025647962501, 'unchanged:1', '\xf6ebff88a989b206f0b302');
INSERT INTO gateway_audit.records VALUES (1798961154415841, 'forwarded:1', '\x28b52ffd6501ec167521009a46340b225069d306004a59b43dada163fe676969061d6741b43d6d6e4a4a4457333a320bfbd4a900a200b100a8e95d7a8ff13cd8bd8c9e18628f7b4bd3df6ff269a2de31677ba5a39305dd8b2aab2aee498b73693eef5f77a64b6cf9f0759d690c31a20460819125039c22490e770828f00706a1920663610061cfe13c0307f49ce2b9896930160922d1d11ab260c1e29a01588157281c0acf12c4223104ec64e39ae3a6a15b4dd335633e5cb44e198f1a4428fdb059d6c26d6835381258bcc473fca61a27f7eabaf6fac7bd7ce9f49ffa3a4bdd0147a985a794a7eba67c8cf0afbd711fd5c8b360f7b6779a5df3a9a5c6bb8ece795b742b255fa6e2e17a73739cb520ec82ba3b81f8e6cdadadba8faf161b4a4c74fd8fce6ce333e7cd2d6c2d316a3a5fc2121422612cdd89c534232c0139903222e62a37e5d3beb156d7ded2e5617c48359ef3c2c4c946825f080853202c10109648bc32368b2ec6924794f3a42244c6f5cfbe51c9dbb569e99221bed45da736d97bdad7d422e3de44dddd68da24c5af980bfb14dbb9348caf99b58e993fbada32ebcc90e1428a98da37bf78937b6f53d41233f548621c308634c360287c42611c242e2b16cd000b842de478eec4fee8f8aa6393e7d8517c6a113bd4a95993a3839819f19e44ec96fc46a5332afdad4abed4f2ef55fb35f1f135ca6209c70186182c1e8141029660b0401c1203c362898229f506c931c030180ac7e219a200811c8764e1151612174b7896e846075599b18f42270016180bc542c271240c83a1583890020809c20022611c18074d962c1cc866964dd5f63eea8a7c101a35c7d3ef1e329ef3c5f80cafbf6476e17137dcc5202dac07f5f146b94c23e48c65fbfb547fe9175faab6ae31d3ba341d2c9d85550f0a79b630cbd3361ae6688fd7fe214f7cc9bdcea4aac44477c3ae67f924eb5267a987d6a333a7f131643e5c067f313d1005daa2c68b6a1e92853fd4426ab15321e7f16e3a57864fada301808620c042080090e801105fa4a071005513a2b41011a2c6acddb96374566461a843c55712b9a76ad85c6a53f3aaa4618e34a53b129284c2a052847a0dc41f57349f0910f79c0dc1bffc3330816450104c2e947d1279440e1d8f82326a6f7ea6897bcf9c6d1e960eff6cc6606048231b01c94169e40283616ae76449797a3205723cf3e1c5778f46a0ccd1eab32cfa02abd3e2e224ce36afba4202db19c8a7ea983bc197054ef342b496800a318af3cdc36c3dc9eb7212ddb963042112ec10204c9af913f8d261c51774121648063018044609402471644fd5b1eb64828c1410a310886aa65fe25c7c20ee412610c78d718330c9563858363a6e158338a01bb79508a1e42833cdcbe740496fd838b529fec0a9affc9cf13b4ef18dbfe5baf9cee0ce1af8361bfe528325c589d50460942bc4fb29ae1c7272898ed89bb8af8b17b967f5d8a430c698846904a776e4f5cf1075ee49c83ca8d641465db602e9fe3f05');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'forwarded:1', '\xc2f39689a989b2068eeb12');
INSERT INTO gateway_audit.records VALUES (-229817948016751, 'forwarded:1', '\xc2f39689a989b2068eeb12');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'forwarded:1', '\xc2f39689a989b2068eeb12');
INSERT INTO gateway_audit.records VALUES (-216794553209440, 'forwarded:1', '\xc2f39689a989b2068eeb12');
INSERT INTO gateway_audit.records VALUES (-203802102261828, 'forwarded:1', '\xc2f39689a989b2068eeb12');
INSERT INTO gateway_audit.records VALUES (-196958917980876, 'forwarded:1', '\xc2f39689a989b2068eeb12');
INSERT INTO gateway_audit.records VALUES (-191047939476100, 'forwarded:1', '\xc2f39689a989b2068eeb12');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xc2f39689a989b2068eeb12');
INSERT INTO gateway_audit.records VALUES (-158834418537494, 'forwarded:1', '\xc2f39689a989b2068eeb12');
INSERT INTO gateway_audit.records VALUES (-135775769119966, 'forwarded:1', '\xc2f39689a989b2068eeb12');
INSERT INTO gateway_audit.records VALUES (-131728638060558, 'forwarded:1', '\xc2f39689a989b2068eeb12');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'forwarded:1', '\xc2f39689a989b2068eeb12');
INSERT INTO gateway_audit.records VALUES (-94494748341211, 'forwarded:1', '\xc2f39689a989b2068eeb12');
INSERT INTO gateway_audit.records VALUES (-88150714456685, 'forwarded:1', '\xc2f39689a989b2068eeb12');
INSERT INTO gateway_audit.records VALUES (-87893283219146, 'forwarded:1', '\xc2f39689a989b2068eeb12');
INSERT INTO gateway_audit.records VALUES (-57462767184424, 'forwarded:1', '\xc2f39689a989b2068eeb12');
INSERT INTO gateway_audit.records VALUES (-26718850816459, 'forwarded:1', '\xc2f39689a989b2068eeb12');
INSERT INTO gateway_audit.records VALUES (-23850930767672, 'forwarded:1', '\xc2f39689a989b2068eeb12');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\xc2f39689a989b2068eeb12');
INSERT INTO gateway_audit.records VALUES (-3024333233593, 'forwarded:1', '\xc2f39689a989b2068eeb12');
INSERT INTO gateway_audit.records VALUES (1798961155480015, 'forwarded:1', '\x28b52ffd65012f03350c00d217441f502bd003e0b24c64e84f8f67487f159b38820e543545b684354d1a996604136ec1d41cbac49abbd99b404d4de453833e43b3c443be8e8a35e7ed6ba82f9621f455aa582b635bad9f35f65a296f9e58377f339cb945b5ccae58c9deb7800aee7a56f1bd08f0803ab5c032b5223b090e62009a9441045a62028302bc39bdc54da0463158ef79afb2b03cb573f74ae7917ae437cd1b9332e71722721ca2726a72065e49ea59922397c9344f4f9dcb91893ce7910244a06536f1290a405561be92540367d6ece0223a71e2e454573a9986a78f40274393ae588cdb3bb8d6e58a0b5de1dbcee4b6564673f373cdfcc1f6e48c608a705cb0789bd73d73457c6ff4636bddd170a152beb229b77c180764c6072800cf97d4be5f67bd171de00c9617396492232f23bc177115c89c831b353500b84200d207664fc03c27a21b3162f02862e075c8633817461490b34f23ecff72a6bfc8ed6fc7f45717e44d64c85064a822b69c28031f61ca9a305b73db67c2a86432825c372a445dee49b8f3a0da1e64d42d2b969cc671');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\x9ee7988aa989b206e8a402');
INSERT INTO gateway_audit.records VALUES (-165280716866917, 'forwarded:1', '\x9ee7988aa989b206e8a402');
INSERT INTO gateway_audit.records VALUES (-25778680896718, 'forwarded:1', '\x9ee7988aa989b206e8a402');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\x9ee7988aa989b206e8a402');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\x9ee7988aa989b206e8a402');
INSERT INTO gateway_audit.records VALUES (1798961156181359, 'forwarded:1', '\x28b52ffd65016e08ed0e00b25a4a1f70b76d20424397d9e3e3e047ed6dbbfc5713004c64456445e4578dfd8f3545aa14a1b623dcb60e0bc31c76c04818da3a2c6a59fda227eacc655d795476bf567edd76ee25eb75af1875b5ee2969a3d7f64fd488c66216ccb04ab12a57899af9d122c7a3487a11754a4dbef84c55f252cfa0f339e75f63b3d7cdb22e954de4f4acc069c8c1b0b61488f6b0a43d8ce5287422475bb027795843508e827e6235463b0a9d4819391e45c21a8292b4c7413447011b8261ced2f9bcdacb000947a2345ca3b5c33102065641bd234fe478144972df3c8541fa449f989aa83e21891021529a0bc44a340c0e3b7816cb61040ee3a0613c9772abcdbd459972f8bfa7aaa46356a74ec69c7817f7173123ac8842818497786a1b869f147a377bae2c7e8c6b2f310cde322ad72b0740206002080000961a21b5a77f2a37f9ca6b6cc089c9e5e15205ca73cc5389ad433670bafaf163192266109f02df3482aa9cf11bc20c5a401806a8d40b8e1430bc0763ce056a88a964728b43daa59170400189a704b4d470fcc15ccd12a925e6cdb25553883e57c13b803c0c4cc9023b92012a3d1e0e32f53027cfc0cdc748970d3e5d275608103a579da2033670f2ce928611920582ec8a9b95bb76b6da71263b825c8b0a51e79e84e741350e32ea8c15769c4d8a');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xdeb5ee8aa989b206b4c751');
INSERT INTO gateway_audit.records VALUES (-169255651278382, 'forwarded:1', '\xdeb5ee8aa989b206b4c751');
INSERT INTO gateway_audit.records VALUES (-83581123457233, 'forwarded:1', '\xdeb5ee8aa989b206b4c751');
INSERT INTO gateway_audit.records VALUES (-66118119641751, 'forwarded:1', '\xdeb5ee8aa989b206b4c751');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\xdeb5ee8aa989b206b4c751');
INSERT INTO gateway_audit.records VALUES (1798961156795026, 'forwarded:1', '\x28b52ffd450001bc024d0b0062d63f1e7049ea104128798aaf86f2117ea295fc2ea7819670cb6d99dffcfa5f3771000dcd9649adc0e46855469da3bcee7552fe7c38fb214f769572a567e976bbd79f1563ab9a7f21af11e78470e98871ea774a042f4d76e6aaab001a3e61115b791f3d4944f847840aa41848b5120f1e1ef023832b066a364a572b30390c3c2a6231185ab3adc0e4f8c8e08e08170944314a02c1dfc117a3acd94322c448908a8001370a624e9b89829e6d05c6c42a6bd4d6a851c3ce4627400eef17bfa03038442740165fb0502c201eaf1fb558da94c87997da9df21c87f2f9426b5f2d558dd26266966aea34a602487335d92e92d8b51ec59ccbb5675a9b727f79367b8759e223002c84c3a77206c4204c0593fb0a673335ef15c3da0ac2a16533efeb053049e09b66c04b1e010fa4076643c0bfb25fdda814d25577f0cc35b06019306e1dc04ac0da725778b9c13059cd26e4a326624226d66292cce6ba5121ea724fc29d07d5f620a36e59016c2754d4');
INSERT INTO gateway_audit.records VALUES (-280632731174283, 'forwarded:1', '\xa4aab98ba989b206968601');
INSERT INTO gateway_audit.records VALUES (-176912816593774, 'forwarded:1', '\xa4aab98ba989b206968601');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xa4aab98ba989b206968601');
INSERT INTO gateway_audit.records VALUES (-66118119641751, 'forwarded:1', '\xa4aab98ba989b206968601');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\xa4aab98ba989b206968601');
INSERT INTO gateway_audit.records VALUES (1798961157405072, 'forwarded:1', '\x28b52ffd4500019e02e50900f2d1341f6067eb006bd57818f85a1ffaf4960237ace05459214a6eca10d234080477028485bfa2d40e6c8ef74629b1b2757e95b4974fdcb2b72e9edce9333dd5893ca59219bf94a8272c56b5130d0f1ef04505728cc58b74573bb0390a5c3cc463702fa4da81cdf1a20239224c30cb310e83708ae11de32c5a8044c458c843c080330e33d69b8d816e3b3032abfedc162952e469a32b24894790381cb045946fe51e4b2c5f6197cca9ced5cf13d9fd5ff73c75faf5cfc85553a9b90ab0e66a3a7b2b513e71ac17241d3b4b7ddfb9b0a5c99c3bd5550123001684c33122030a10a682c95f85b3999abb8a614f05e1c1b299ecf5429424904c33f0248f8082f40c9af7d8ab43914290e80e1eb906d62b03a6ad035809185beeeaee2908265734617626b1cc8441c8c4024c92815c372a445dee49b8f3a0da1e64d42d2bc5d73fa1');
INSERT INTO gateway_audit.records VALUES (-280632731174283, 'forwarded:1', '\xa0e6838ca989b2068854');
INSERT INTO gateway_audit.records VALUES (-176912816593774, 'forwarded:1', '\xa0e6838ca989b2068854');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xa0e6838ca989b2068854');
INSERT INTO gateway_audit.records VALUES (-164442962508907, 'forwarded:1', '\xa0e6838ca989b2068854');
INSERT INTO gateway_audit.records VALUES (1798961158235666, 'forwarded:1', '\x28b52ffd65016f1e2d1c0042b48b204069ec48578dccfaa877b341f651eb182f2361d1126e4b4ab6d1c3390c0baf086c31b5d2d5d2181724001f32cde27907c1a7a0b8a0779ae40fc4344b449e611a047d934094e739c83a374fde64b1f3f783ae594a76bce4daaeb4dd3e7d3afb57649955bb3653ea988a0b82ff3c8f34ce023dc25390c25320f44a44024d4405ccc23807f11d14176ff089e3259687f09803c42673cbccabb2b5a9ece6b89ba52fd6a692b5ab64edbcd9bead7915f3da548dbd69cbe5adb315ebba53ac4e597bdb7397d254d794a666af5b5f97dcaabab163d54d5763eed4b5b156dadaf2a627f3aa5d2b97dac5cc5b3a76b7cae932a69ca62e0d706eba549bba34d4a26912a88059d043cf43f0178b263ee87909282ea87990e179c5129102f314a8692242af44a4141c348e1211fce7790bf43c05a157088c83c134cf7bc7301808b8241e02b364ae45d32412e8fa96b55eba12b27fa4746ea5dd83137c8d9b3e6bca926deb66c24722abce3b250cf1c4af574a166eca0422b09fd35cb65cadeeca02a64904c4a7204e79bb53fb40f8a13b98ac951a844782efadc40e7789d5ffe573800565072332ff209e8f0a876170cd6a653b188f029178b1898641b3a93d188f02f151e140c4c75912c3602c8b0799370c862a0d488b1895d40c143c83c1ee4b930221f5603c71d16cc70755a952f56a7c0ae2bc81d324b81ed02df6ded79383fc923fb6525bdfe950754edf33c6eb5ccb54ce0e6c0f9d049c4933b5270e79cabd32e9c46b5dda672b1dcf5862e75f84b9772080020800000acf01b748ea77f9a4be6c9e1746719f6d17559816d10cfb080acb0e4451f1a404412ba72d539c537cb01e39cd5fcca9cd59934de6d485ce04143929d798130ec89c00b256df9ae69eb20cead5b250fa3e709d99262b538dd314be61cfd7a6285be5f3b4fcb3dabc65ab9c9eea7f565c625eb35a90caa75748cb0dee2c66deb35756b924b8b4d8b3d0bc66ad48e593b4ce4ae7a1c9475844590e14a79d960e7b169af74c0bd4329138ad23e2804630ab48ed801b988e3d34c2710d90c82005db131059f4e00b449e177803a71407bc5324500324507398f544d8b32be8131da676a03f5cc4d2dabdb791094a5f1e67c49776061c76339a0c69c8800832eb7964b38bb13eb18ea03a39c4db42de47e78946404939d3bcc7b643912348f483473eb05e0c98460fe0123006eeeae25310962b9a303b26969906217b01a66520d74785a8e79e849f07d57e9051f7ac4754a209');
INSERT INTO gateway_audit.records VALUES (-280632731174283, 'forwarded:1', '\xa498e98ca989b20684f51b');
INSERT INTO gateway_audit.records VALUES (-254533546893984, 'forwarded:1', '\xa498e98ca989b20684f51b');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xa498e98ca989b20684f51b');
INSERT INTO gateway_audit.records VALUES (-164442962508907, 'forwarded:1', '\xa498e98ca989b20684f51b');
INSERT INTO gateway_audit.records VALUES (-61905061274265, 'forwarded:1', '\xa498e98ca989b20684f51b');
INSERT INTO gateway_audit.records VALUES (-36899163554741, 'forwarded:1', '\xa498e98ca989b20684f51b');
INSERT INTO gateway_audit.records VALUES (-2086327265651, 'forwarded:1', '\xa498e98ca989b20684f51b');
INSERT INTO gateway_audit.records VALUES (1798961158253406, 'forwarded:1', '\x28b52ffd450001b4002d060002cb221f7049da005c44d3984153432ac24e5a5b0105b825c94d21f2d7d69efdcf9a22000dc6cb0fb7902406870814ac80442c49190a04c161ce1f82411595ffca502407379b8e7a31c594c51f7a21090a0ba4130d21812cf0e4c1a68c0dfa3165e97ece6394f05077326b7618affbc4c2aa14d59a8163eee676f5b63dddf8f8baa3f5bad5386f57f2b5621e68b11200cb3bb8ee1a78b40c8f87c17e7b820902e02d57748b00dde545c164559a90229a8839998c21d78d0a51977b12ee3ca8b6071975cb0afb83b227');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xbcadeb8ca989b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xbcadeb8ca989b20600');
INSERT INTO gateway_audit.records VALUES (-125128185576465, 'forwarded:1', '\xbcadeb8ca989b20600');
INSERT INTO gateway_audit.records VALUES (1798961188853845, 'forwarded:1', '\x28b52ffd6501ed08a51400c2ea7623206dec2888fc988198bb83917db45bfd641c350d888e4c7749a23dbc916a10000198075004716e0a834be95df60f11e2e693dd96fb075bd9eca8f049a6cbda54b7dcecdab56fb7bdc5666c5fd3f9e9fc6943e8bade62ca303afa5cf2eeb6a28893891ec2ac55d6fc9f62c4cc39b77671effaca26ddfd6cdaddaeee3dd3973c1536af69bae35ba8345c0aebdde5ac396ec8cd37289fc350f771d4f79329ece7fa5c94ecf4abffc8518b7aa203a216ebad415760f3da454913c4fca8e10029fa19419135c95e84feba51e6d6f5bd61da347c854d36c6f2f97af7ba75c5797193b933ff358c9d56e82eaafb67bacd736d1717741d012a166f43668b9a9e9718e9270aa91610ae234ed0a4166e5dd95d94f4607ea290cc2445108e5aa8f9bc5aa855364021d3d450c8e0212e18b30217253d987667ab8f896d565cb7d58ac1a0508070c06008120a161887818602c68041f22f2502ef90b1d1c48f1e8924829208e49012089a12294692e41b53b24024929f880f49f28d492dea81a4f8915aa89fde017940cd03c1bcf44010e9a35d0ff6b2ca5296f2780366841c4f049ad1474450849b357f93bedcaa6c12eaae33750759dd9ccce594edbced2d63c5dbd278798bd14b77e98bf3fdebf9ee6c54e767d4f8cef445e63a1b33c74519422080428826dd0d24e38d700bb91d03e626013a07b3402372ef3832849d991b7a402621307dcf9c37cfd694d70204ee3703bedea46771e07b1d83be8304441b9d87082c294e9be7256d714ebab96e529c343fee0ce2c0595061495ddc7982984d4e580286116082e100d7d3e404a6cfb3e29767a0e9e35130b91f0bf891de6af0170c8cc10edfc6e0f93c118400ed71e7cceb9065430d2df9c34d0078da55694b118d989339865c8b0a51e39e84cd836a1d64d4752b16fbb67b');
INSERT INTO gateway_audit.records VALUES (-227573421895089, 'forwarded:1', '\xaae182aaa989b206aea109');
INSERT INTO gateway_audit.records VALUES (-197581399859240, 'forwarded:1', '\xaae182aaa989b206aea109');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xaae182aaa989b206aea109');
INSERT INTO gateway_audit.records VALUES (-134682919904093, 'forwarded:1', '\xaae182aaa989b206aea109');
INSERT INTO gateway_audit.records VALUES (-134447848436049, 'forwarded:1', '\xaae182aaa989b206aea109');
INSERT INTO gateway_audit.records VALUES (-125128185576465, 'forwarded:1', '\xaae182aaa989b206aea109');
INSERT INTO gateway_audit.records VALUES (-75259658597367, 'forwarded:1', '\xaae182aaa989b206aea109');
INSERT INTO gateway_audit.records VALUES (-47425784800884, 'forwarded:1', '\xaae182aaa989b206aea109');
INSERT INTO gateway_audit.records VALUES (-6843672501451, 'forwarded:1', '\xaae182aaa989b206aea109');
INSERT INTO gateway_audit.records VALUES (1798961189885474, 'unchanged:1', '\x28b52ffd450001e8001d060062cb211d7049d8001c8189e98335f97bff22108043da94dcdc89735cbbffbb5708860580b28b3783841313133d5424be2babeb9f9b3fcf1e15f00fb941e6573c2482c4a1d8c1b10a4508eb48a89506d45aaa601d0a6a6f5c72358d63c938841985682e27d9a1f7d247d7b64d2e3987f2903aa0d86e5393720bc3c7745a81b986376859380dbf2ae911011300e87b70f1e5ca7bc7752f8ee73500f0cbc20892d72bdd352f42d249d7b8f576e98aba5c5c5d39e7ba5121ea724fc29d07d5f620a36e590150e7a6bd');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\xc4d880aba989b20600');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'unchanged:1', '\xc4d880aba989b20600');
INSERT INTO gateway_audit.records VALUES (-194596710421162, 'unchanged:1', '\xc4d880aba989b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xc4d880aba989b20600');
INSERT INTO gateway_audit.records VALUES (1798961190926277, 'unchanged:1', '\x28b52ffd450001e800150600628b211b8019b403ec784d99c157b46ea2c74c527737c3956caa428829b013000b01eabe680609488e1ce9d456f2b8eaed878f0591dfbf070e9f603105b1774804c7a076602cd4066119875a89506ba982652828c772cade5cbca5228f15b56ba79f2cf73cf9fe39f79eefc9a9e1347d027a8667cda99cffa0830e5b7ebe1145ae115892a1d4e9174f1300e87b70f1e5ca7bc7752f8ee73500f0cbc20892d72bdd352f42d249d7b8f576e98aba5c5c5d39e7ba5121ea724fc29d07d5f620a36e5901b8a39540');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\x8adfffaba989b20600');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'unchanged:1', '\x8adfffaba989b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\x8adfffaba989b20600');
INSERT INTO gateway_audit.records VALUES (-122597723148441, 'unchanged:1', '\x8adfffaba989b20600');
INSERT INTO gateway_audit.records VALUES (1798961191950188, 'unchanged:1', '\x28b52ffd450001e8001d060062cb211d7049d8001c8189e98335d94b30ee5dd5a9171111914b38aeddffdd2b0486058063c69741c28911235b1091e4f578d9decf5f9b7b05ec4d9e45fe8b874390385c1d1c69600b847424503a06a5840ad2a180f869a7bc8ae83a88625422c4b2eb53058d8b5a1f1e71f19afc0a2dc55ac059dd6a4d1aa65131edec323f461d11561b459566efd2681300e87b70f1e5ca7bc7752f8ee73500f0cbc20892d72bdd352f42d249d7b8f576e98aba5c5c5d39e7ba5121ea724fc29d07d5f620a36e590113b1b66d');
INSERT INTO gateway_audit.records VALUES (-275713590438679, 'unchanged:1', '\xd8ddfcaca989b20600');
INSERT INTO gateway_audit.records VALUES (-240335184170597, 'unchanged:1', '\xd8ddfcaca989b20600');
INSERT INTO gateway_audit.records VALUES (-195734254686824, 'unchanged:1', '\xd8ddfcaca989b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xd8ddfcaca989b20600');
INSERT INTO gateway_audit.records VALUES (1798961191984713, 'ownership:1', '\x28b52ffd45000112010d0600724b211c8027c800cc969ff6adc96d42d262ca18a1be135f92fbc6d002b0f005000901b89b460507468a14d1b32b29a67aadbdddac7cafa5d64cb370060c0a4809e3e0279fd665538746dce94e18e76882c340e073c62a8c2b8d12d1907249e2b34708c6ea2c704bdd5df5c4d050cea025804556a4767bb5b9c3c5817af174d949e63f5afda5e606130012c4c119084e1388c108049bfe1a01c6a9c105f4cbab808bf29df16e5e10bd7425bc1cc8ae91c575d142d4e59e843b0faaed4146ddb2022a018123');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\x92f980ada989b20600');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'ownership:1', '\x92f980ada989b20600');
INSERT INTO gateway_audit.records VALUES (-106604893366230, 'ownership:1', '\x92f980ada989b20600');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'ownership:1', '\x92f980ada989b20600');
INSERT INTO gateway_audit.records VALUES (1798961192013717, 'ownership:1', '\x28b52ffd45000101014d0600d2cb211a8087e9dc45175a883c14490c2c617a9394482994f90c9119819d850400dccdab82832b56aca8e1734ae2b12aab2d1fdf215ed614b0e572779a830f180c5807923467fbebb661c527e3ff07e2c9132408423b37dab9b6bc4a44a3b45156fb9a4a8df679f04ef71c9b15830432845a005a9d95a2d38909d315bdccd0adcfcc4aa6bdd0624a05fa160001e4e0fbcb29fe0ebe5f6ce96b0208848bb3e0acf1f52af5f2842739ea6e1d10bd7425bc1cc82e93c08413d940ae1b15a22ef724dc79506d0f32ea961524d5dabe');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xaabe84ada989b20600');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'ownership:1', '\xaabe84ada989b20600');
INSERT INTO gateway_audit.records VALUES (-83901141852233, 'ownership:1', '\xaabe84ada989b20600');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'ownership:1', '\xaabe84ada989b20600');
INSERT INTO gateway_audit.records VALUES (1798961192062596, 'unchanged:1', '\x28b52ffd450001c200150600420b231f6067db00a04e4d376eab56ad25492dac00708c964b9692bc65a92208240703850480dcd533038433373708cf3966510f14ab40208118502c4959ac7387d4d08884214d590b1fca9dd072722429ec9494d54b2258d682fbe0bc717c3dd3ccc4101f35ee45539c4f6ae41d3e8fcc1bccc3c1037a40deee86100df5773fd3daaa64edc8aaa91f6a681141122f1100c27b70dee50a772d9021ae5bdae93c3101e20b78215528f100764db22e132b8400b96e5488badc9370e741b53dc8a85b5661a9eb3c');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\x88ba8aada989b20600');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'unchanged:1', '\x88ba8aada989b20600');
INSERT INTO gateway_audit.records VALUES (-106073510894481, 'unchanged:1', '\x88ba8aada989b20600');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'unchanged:1', '\x88ba8aada989b20600');
INSERT INTO gateway_audit.records VALUES (1798961192001944, 'renewal:1', '\x28b52ffd4500011101550600b28b211c80276c00cc969ff6adc9d544b99923835b52d2a7247c4b4026005334850400cbbc57c1c18989091633277fb9222a3af5fa1b4d451be78f6740030606ab8471acdea284b9c7020951504a09031d89e0301016e99a8bafef7566a770cdd5a22c855873bac2fe3fd1aae47630e5800e30d75d68326d736b342c7c710a595e21934e995314745a170011c4c11708ae0e8871060407fe1a0002e16235384b7e79157802c71ddf19ebe605cf4b57c0cb01ec9a645d2656080172dda81075b927e1ce836a7b9051b7acc8b8e38c');
INSERT INTO gateway_audit.records VALUES (-220306495395439, 'renewal:1', '\xb08683ada989b20600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'renewal:1', '\xb08683ada989b20600');
INSERT INTO gateway_audit.records VALUES (-131102940160502, 'renewal:1', '\xb08683ada989b20600');
INSERT INTO gateway_audit.records VALUES (-80405856497250, 'renewal:1', '\xb08683ada989b20600');
INSERT INTO gateway_audit.segments VALUES ('forwarded:1', 1798961151471547, 1798961188853845, 19181);
INSERT INTO gateway_audit.segments VALUES ('ownership:1', 1798961151891589, 1798961192013717, 7528);
INSERT INTO gateway_audit.segments VALUES ('unchanged:1', 1798961151945231, 1798961192062596, 7664);
INSERT INTO gateway_audit.segments VALUES ('renewal:1', 1798961192001944, 1798961192001944, 779);
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-03 07:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 3, 0, 1, 0, 0, 0, 'address', '127.0.0.1');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-03 07:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 0, 0, 0, 'key', 'oauth-client');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-03 07:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 15, 2, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-03 07:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 4, 0, 0, 9, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-03 07:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-03 07:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-03 07:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-03 07:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 2, 1, 1, 9, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2027-01-03 07:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 0, 0, 0, 11, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-03 00:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 15, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-03 00:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 4, 0, 0, 9, 0, 0, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-03 00:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-03 00:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-03 00:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-03 00:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 5, 1, 2, 9, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2027-01-03 00:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 11, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-03 07:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 15, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-03 07:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 4, 0, 0, 9, 0, 0, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-03 07:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-03 07:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-03 07:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-03 07:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 5, 1, 2, 9, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2027-01-03 07:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 11, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '5e1636ad-3b22-4990-be2c-4147652a18df', 15, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 86, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', 'bdb84dd6-2968-4811-9b5b-1608b5e23432', 4, 0, 0, 9, 0, 0, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', 'ea19911b-7e46-45a8-a3d9-828ea549db18', 3, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 20, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '0101c216-d541-4b79-a3d4-397e6053b7d6', 4, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 3, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '7b245b59-e93c-4c8e-8164-c3789a74b54a', 3, 0, 1, 1, 1, 0, 0, 1, 0, 0, 1, 0, 3, 1, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '90628042-d930-44e5-b2fd-9f678630518e', 5, 1, 2, 9, 0, 0, 0, 1, 0, 0, 0, 0, 4, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2027-01-01 00:00:00+00', '354e03cf-28dc-46c7-b334-140c1503c9dc', 1, 0, 0, 11, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0);
INSERT INTO gateway_audit.usage_periods VALUES ('month', '2027-01-01 00:00:00+00', 35, 4, 4, 30, 1, 1680, 14);
INSERT INTO gateway_audit.usage_periods VALUES ('day', '2027-01-03 00:00:00+00', 35, 4, 4, 30, 1, 1680, 14);
INSERT INTO gateway_audit.usage_periods VALUES ('hour', '2027-01-03 07:00:00+00', 35, 4, 4, 30, 1, 3669, 14);
INSERT INTO gateway_audit.usage_writers VALUES ('CFEF73YYQ6POY6M3F7HEZZJW5N', 14, '2027-01-03 07:26:36.009398+00');
INSERT INTO gateway_locks.additions VALUES ('days', 1, '2027-01-03 07:25:50.176911+00');
INSERT INTO gateway_locks.additions VALUES ('lines', 1, '2027-01-03 07:25:50.176911+00');
INSERT INTO gateway_locks.additions VALUES ('windows', 1, '2027-01-03 07:25:50.176911+00');
INSERT INTO gateway_locks.days VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2027-01-03 00:00:00+00', 1);
INSERT INTO gateway_locks.days VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2027-01-03 00:00:00+00', 3);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'KKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKK', '442fc8e5-a0b1-4115-9a20-a11070b339e1', 1798961151887917, '2027-01-03 08:25:51.887+00', '2027-01-03 07:25:51.887+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'migration', '66f87726-11ff-4692-893a-e6077dc5e5fb', 1798961151897369, '2027-04-03 07:25:51.897+00', '2027-01-03 07:25:51.897+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('7b245b59-e93c-4c8e-8164-c3789a74b54a', 'report:7', 'e128772d-6cd4-4f2d-815f-ae21b25145eb', 1798961151924776, '2027-01-03 07:35:51.924+00', '2027-01-03 07:25:51.924+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'nightly.done', 'a37ea4e7-d458-4aa4-9de3-7d33f8ba0c81', 1798961151965335, '2027-01-03 19:25:51.965+00', '2027-01-03 07:25:51.965+00', 'worker at 127.0.0.1 (started 2027-01-03T07:25:51.947Z)', false);
INSERT INTO gateway_locks.leases VALUES ('bdb84dd6-2968-4811-9b5b-1608b5e23432', 'sync:sk-lockgw_8zeAcKPZu5UHwP9MKKeVln0ReoFzk1ME1hgn5K', 'd260950e-9dfb-4ac8-9fa3-100635baeca4', 1798961152090857, '2027-01-03 07:35:52.09+00', '2027-01-03 07:25:52.09+00', 'worker sk-lockgw_8zeAcKPZu5UHwP9MKKeVln0ReoFzk1ME1hgn5K', false);
INSERT INTO gateway_locks.leases VALUES ('354e03cf-28dc-46c7-b334-140c1503c9dc', 'cleanup', 'd42090fe-ae0a-4f13-891f-bb3534973744', 1798961152050251, '2027-01-03 08:25:52.05+00', '2027-01-03 07:25:52.05+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.leases VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'report:7', '63de323d-30b6-415c-b4c1-ab231932c4b3', 1798961151910878, '2027-01-03 07:35:51.91+00', '2027-01-03 07:25:51.91+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.lines VALUES ('354e03cf-28dc-46c7-b334-140c1503c9dc', 'cleanup', '\x0100000107583048427a2da70c8b1000000000003635303066336633633733363135653003427a2da70c8a500043199095220195c8075830480000', '2027-01-03 07:26:59.213+00');
INSERT INTO gateway_locks.lines VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 'report:7', '\x0100000107583048427a2da71e781000000000036633626634373136313862653935643300427a2da7226dc000431990952a8221640758304800003966363037313263383931623232376400427a2da722af5000431990952ac24c280758304800003633646264666133363034323531346600427a2da722ef1000431990952b008e0c075830480000', '2027-01-03 07:28:30.937+00');
INSERT INTO gateway_locks.migrations VALUES (1, '2027-01-03 07:25:50.176911+00');
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff028a', 1798961150391441, 0, '2027-01-03 07:25:49.395135+00', '2027-01-03 07:25:00+00', 4, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff015c', 1798961221067498, 0, '2027-01-03 07:27:00.069648+00', '2027-01-03 07:27:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('7b245b59-e93c-4c8e-8164-c3789a74b54a', 1798961151924776, 1, '2027-01-03 07:25:50.938777+00', '2027-01-03 07:25:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('bdb84dd6-2968-4811-9b5b-1608b5e23432', 1798961152166520, 1, '2027-01-03 07:27:06.677484+00', '2027-01-03 07:27:00+00', 0, 0, '2027-01-03 07:25:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('354e03cf-28dc-46c7-b334-140c1503c9dc', 1798961191980797, 1, '2027-01-03 07:27:06.68783+00', '2027-01-03 07:27:00+00', 0, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 1798961151965335, 4, '2027-01-03 07:27:06.68783+00', '2027-01-03 07:27:00+00', 0, 0, '2027-01-03 07:25:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('0101c216-d541-4b79-a3d4-397e6053b7d6', 0, 0, '2027-01-03 07:26:27.84367+00', '1970-01-01 00:00:00+00', 0, 0, '2027-01-03 07:26:00+00', 0, 0);
INSERT INTO gateway_locks.windows VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 3600, 'ffffffff-ffff-ffff-ffff-ffffffffffff', '2027-01-03 08:00:00+00', 1);
INSERT INTO gateway_locks.windows VALUES ('90628042-d930-44e5-b2fd-9f678630518e', 3600, 'a15c9f51-8da6-0f6e-69e3-d5c2f986dc42', '2027-01-03 08:00:00+00', 3);
INSERT INTO gateway_locks.windows VALUES ('0101c216-d541-4b79-a3d4-397e6053b7d6', 43200, '30bb5746-c783-a528-e3cc-7d45af494d06', '2027-01-03 12:00:00+00', 2);
INSERT INTO gateway_locks.windows VALUES ('0101c216-d541-4b79-a3d4-397e6053b7d6', 3600, '00000000-0000-0000-0000-000000000000', '2027-01-03 08:00:00+00', 4);
INSERT INTO gateway_registry.changes VALUES (1, '23b0eef4-3113-40ca-bcac-f33080519355', '2027-01-03 07:25:51.368+00', '0b7861ca-d93a-446f-bf54-04dc6b006bce', 'signup', '9283c18e-573b-4978-9789-2ae63347a434', '', '{"billing_day":17,"burst":20,"concurrent_requests":5,"credits_per_minute":1000,"locks_per_minute":2400,"name":"acme","plan":"pro","requests_per_day":1000000000000,"requests_per_hour":9000,"requests_per_minute":600,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (2, '29978305-7a3f-4f44-8f15-583e39f1b801', '2027-01-03 07:25:51.48+00', 'd02c82f7-0da7-4377-8106-e90ceacd50aa', 'signup', '9283c18e-573b-4978-9789-2ae63347a434', 'key_578b05db3a65fc62', '{"sha256":"578b05db3a65fc628c005365e167a928a219ad849a2caf7a5d76d31a1e19f6c5","label":"server","last_four":"****","role":"service_role","permissions":["orders","locks.manage"]}');
INSERT INTO gateway_registry.changes VALUES (3, 'c972e42f-484d-4835-a909-5a84f8c8e716', '2027-01-03 07:25:51.499+00', 'ab378b98-da37-458c-bdae-16548c4a9597', 'signup', '9283c18e-573b-4978-9789-2ae63347a434', 'key_d40448599561c0e8', '{"sha256":"d40448599561c0e87e0e8dfb27a56546544a55599176d22950f039d7e85c2a1b","last_four":"Hhtk","role":"anon","expires_at":"2112-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (4, '7e633044-8b34-4c2f-a101-b309d1f8792d', '2027-01-03 07:25:51.54+00', '1dc393e1-4722-4518-b4b6-6e98e1f857a8', 'signup', '9283c18e-573b-4978-9789-2ae63347a434', 'key_352cb46b777651c0', '{"sha256":"352cb46b777651c0a96fb37eed0caca5a13ee5aadec0f5849de768df7c5ca0d0","label":"leaked","last_four":"gn5K","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (5, 'f98dc9fc-c3fc-42ef-9d83-46dcb7e6dfc3', '2027-01-03 07:25:51.58+00', '2e6f326a-6a3d-413b-81d3-b44d7c730635', 'signup', '9283c18e-573b-4978-9789-2ae63347a434', 'key_352cb46b777651c0', '{"sha256":"352cb46b777651c0a96fb37eed0caca5a13ee5aadec0f5849de768df7c5ca0d0","label":"leaked","last_four":"gn5K","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (6, '2e8dc56a-e673-42f1-a690-c8cdde5b9cef', '2027-01-03 07:25:51.607+00', '13d6539e-5875-42dc-b9e9-fa2b2bdc4a1c', 'signup', '9283c18e-573b-4978-9789-2ae63347a434', 'key_243c995482c6f32a', '{"sha256":"243c995482c6f32a5e3b22c4d37e38963644506df6df594212cc732edbb3fc24","last_four":"****","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (7, '7dbee32b-a7ab-4f62-bb2e-e35bedbc71da', '2027-01-03 07:25:51.628+00', '4ac094c8-7334-4806-8f05-e8bbe0f0f292', 'signup', '9283c18e-573b-4978-9789-2ae63347a434', 'key_243c995482c6f32a', '{"sha256":"243c995482c6f32a5e3b22c4d37e38963644506df6df594212cc732edbb3fc24","last_four":"****","role":"service_role","expires_at":"2020-01-01T00:00:00Z"}');
INSERT INTO gateway_registry.changes VALUES (8, '4b14e07f-df61-46cd-b73f-067e360f5a13', '2027-01-03 07:25:51.65+00', '8ab1a609-01ee-4d23-ad10-3f16c5fc0e88', 'signup', '9283c18e-573b-4978-9789-2ae63347a434', 'deploy-1', '{"revoked":true,"signed":true}');
INSERT INTO gateway_registry.changes VALUES (9, '226aa372-c385-4f80-93e9-962780f05783', '2027-01-03 07:25:51.677+00', '8cf5e7ef-06fb-46f3-9491-b74235fabe56', 'signup', 'f9a8deed-316c-4a47-b03d-f2c915457907', '', '{"name":"gone","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (10, 'ee79e25f-acce-4fa9-a98b-9a93332a0e42', '2027-01-03 07:25:51.696+00', '69aa1461-8a36-4d87-ba95-c16eedc21951', 'signup', 'f9a8deed-316c-4a47-b03d-f2c915457907', 'key_6f5f845024016af3', '{"sha256":"6f5f845024016af303874aa66d91ac78f8c0fa7000185a757f30dc02edec4ea7","last_four":"j8IZ","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (11, '69020a13-e8fe-4c50-9a8c-cfd18bc8714c', '2027-01-03 07:25:51.712+00', '6e04e3b7-75d7-4c52-bc02-e19a19a9ec59', 'signup', 'f9a8deed-316c-4a47-b03d-f2c915457907', '', '{"name":"gone","plan":"free","removed":true,"suspended":false}');
INSERT INTO gateway_registry.changes VALUES (12, '54b4f470-0694-4298-8568-716f0fbfe528', '2027-01-03 07:25:51.712+00', '6e04e3b7-75d7-4c52-bc02-e19a19a9ec59', 'signup', 'f9a8deed-316c-4a47-b03d-f2c915457907', 'key_6f5f845024016af3', '{"sha256":"6f5f845024016af303874aa66d91ac78f8c0fa7000185a757f30dc02edec4ea7","last_four":"j8IZ","role":"service_role","revoked":true}');
INSERT INTO gateway_registry.changes VALUES (13, 'ccb2937d-d707-4683-b7d8-86bd1d262543', '2027-01-03 07:25:51.722+00', '27a725a6-c3b2-425c-8962-c7dee345589f', 'signup', '4bc0407a-da88-4526-8da2-07b0db5bff0b', '', '{"name":"unpaid","plan":"free","suspended":false}');
INSERT INTO gateway_registry.changes VALUES (14, '3429a78d-7d5c-41fc-8461-2669fe242f51', '2027-01-03 07:25:51.743+00', 'c4a14924-2c78-4b99-be38-b8c7a6fc8124', 'signup', '4bc0407a-da88-4526-8da2-07b0db5bff0b', 'key_3986c53683b7af6e', '{"sha256":"3986c53683b7af6eaaaecaa3a5a416357ba245941c3cc28a4ac617e0a862f3d7","last_four":"Nirz","role":"service_role"}');
INSERT INTO gateway_registry.changes VALUES (15, '582ab0e6-c97c-41c1-a2c4-9524f4329468', '2027-01-03 07:25:51.768+00', '328df4b3-f8ba-40af-812a-dea808b21afa', 'signup', '4bc0407a-da88-4526-8da2-07b0db5bff0b', '', '{"name":"unpaid","plan":"free","suspended":"fully"}');
INSERT INTO gateway_registry.migrations VALUES (1, '2027-01-03 07:25:50.971818+00');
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
