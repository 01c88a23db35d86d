-- What each project has used. Package internal/quota/usage describes it.

CREATE TABLE gateway_audit.usage (
    period        text COLLATE "C", -- hour, day or month
    start         timestamptz,
    project_id    uuid,
    requests      bigint NOT NULL,  -- admitted to the API
    failed        bigint NOT NULL,  -- of those, with a status of 500 or more
    limited       bigint NOT NULL,
    lock_requests bigint NOT NULL,
    lock_limited  bigint NOT NULL,
    -- refusals by each limit of the policy
    over_requests_per_minute        bigint NOT NULL,
    over_caller_requests_per_minute bigint NOT NULL,
    over_requests_per_day           bigint NOT NULL,
    over_requests_per_month         bigint NOT NULL,
    over_locks_per_minute           bigint NOT NULL,
    over_max_leases                 bigint NOT NULL,
    unlisted      bigint NOT NULL,  -- requests that no caller was credited with
    PRIMARY KEY (start, project_id, period)
) PARTITION BY LIST (period);

-- Hours have a table of their own, so that TRUNCATE can give their room back.
CREATE TABLE gateway_audit.usage_hours PARTITION OF gateway_audit.usage FOR VALUES IN ('hour');
CREATE TABLE gateway_audit.usage_days PARTITION OF gateway_audit.usage FOR VALUES IN ('day');
CREATE TABLE gateway_audit.usage_months PARTITION OF gateway_audit.usage FOR VALUES IN ('month');

CREATE TABLE gateway_audit.usage_callers (
    start         timestamptz, -- of the hour
    project_id    uuid,
    requests      bigint NOT NULL,
    failed        bigint NOT NULL,
    limited       bigint NOT NULL,
    lock_requests bigint NOT NULL,
    lock_limited  bigint NOT NULL,
    missed        bigint NOT NULL, -- requests that it may have sent before it got this row
    kind          text COLLATE "C", -- user, key or address
    caller        text COLLATE "C",
    PRIMARY KEY (start, project_id, kind, caller)
) WITH (autovacuum_vacuum_scale_factor = 0.05);

-- The totals of all projects.
CREATE TABLE gateway_audit.usage_periods (
    period        text COLLATE "C",
    start         timestamptz,
    requests      bigint NOT NULL,
    failed        bigint NOT NULL,
    limited       bigint NOT NULL,
    lock_requests bigint NOT NULL,
    lock_limited  bigint NOT NULL,
    bytes         bigint NOT NULL, -- an estimate of the room that its rows take
    open          bigint NOT NULL, -- entries since the last compaction
    PRIMARY KEY (period, start)
);

CREATE TABLE gateway_audit.usage_writers (
    writer  text COLLATE "C" PRIMARY KEY,
    entries bigint NOT NULL, -- how many of its entries were added
    seen    timestamptz NOT NULL
);

-- Changes of usage take turns. They are short, and would otherwise deadlock over rows.
CREATE FUNCTION gateway_audit.lock_usage() RETURNS void LANGUAGE sql AS
$$ SELECT pg_advisory_xact_lock(hashtext('gateway_audit.usage'), 0) $$;

-- The room that a caller takes, with its index entry.
CREATE FUNCTION gateway_audit.caller_bytes(caller text) RETURNS bigint LANGUAGE sql IMMUTABLE AS
$$ SELECT 200 + 3::bigint * octet_length(caller) $$;

-- Keeps the busiest callers of some projects in an hour, and returns the bytes of those that it has removed.
CREATE FUNCTION gateway_audit.trim_callers(of_hour timestamptz, projects uuid[], keep int) RETURNS bigint LANGUAGE plpgsql AS $$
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

-- Adds callers to an hour, by the rule of mergeCallers, and returns how many more bytes they take.
CREATE FUNCTION gateway_audit.add_callers(of_hour timestamptz, added jsonb, done bigint, keep int) RETURNS bigint LANGUAGE plpgsql AS $$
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

-- Adds the entries that a writer hasn't added yet, and returns its position. See Add in package usage.
CREATE FUNCTION gateway_audit.add_usage(of_writer text, after bigint, writer_age interval, keep_callers int,
    periods text[], starts timestamptz[], added jsonb, callers jsonb) RETURNS bigint LANGUAGE plpgsql AS $$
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
