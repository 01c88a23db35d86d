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
INSERT INTO gateway_audit.additions VALUES ('history', 1, '2026-12-26 01:09:29.709502+00');
INSERT INTO gateway_audit.additions VALUES ('history', 2, '2026-12-26 01:09:29.709502+00');
INSERT INTO gateway_audit.additions VALUES ('lists', 1, '2026-12-26 01:09:29.709502+00');
INSERT INTO gateway_audit.additions VALUES ('usage', 1, '2026-12-26 01:09:29.709502+00');
INSERT INTO gateway_audit.lists VALUES ('gateways', 'all', 'NEBLLHUTXJ74EWBMHATWYYSLJR', '{"name":"vm-8839","version":"development","policy_version":"16a9872c5592","warnings":[],"failing_instances":[],"failing_issuers":[],"started_at":"2026-12-26T01:09:29.664Z","reported_at":"2026-12-26T01:09:29.669Z","uptime_seconds":0,"silent":false}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '1dfb3a3b-9ade-4014-9b40-585ed12f14a7', 'nightly', '{"first_attempt":"2026-12-26T01:09:30.387Z","overdue_seconds":129600,"overdue_set":"2026-12-26T01:09:31.021Z","last_success":{"worker":"cron-3 pid 4711","started_at":"2026-12-26T01:09:30.703Z","ended_at":"2026-12-26T01:09:31.021Z","duration_seconds":0.318},"last_failure":{"worker":"cron-3 pid 4711","started_at":"2026-12-26T01:09:30.387Z","ended_at":"2026-12-26T01:09:30.697Z","duration_seconds":0.31}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '602da583-4921-457b-92bd-8eee77c2346c', 'backup', '{"first_attempt":"2026-12-26T01:09:31.065Z","overdue_seconds":129600,"overdue_set":"2026-12-26T01:09:31.386Z","last_failure":{"worker":"cron-3 pid 4711","started_at":"2026-12-26T01:09:31.065Z","ended_at":"2026-12-26T01:09:31.386Z","duration_seconds":0.321}}');
INSERT INTO gateway_audit.lists VALUES ('jobs', '602da583-4921-457b-92bd-8eee77c2346c', 'cleanup', '{"first_attempt":"2026-12-26T01:09:31.413Z","overdue_seconds":129600,"overdue_set":"2026-12-26T01:09:31.413Z"}');
INSERT INTO gateway_audit.migrations VALUES (1, '2026-12-26 01:09:29.709502+00');
INSERT INTO gateway_audit.notes VALUES ('inherited', '32');
INSERT INTO gateway_audit.notes VALUES ('gateway:QRW6PPOCDDCCMEWRIF4IQDZ6F6', '23 1798247378412262 1798247385904914 vm-8839');
INSERT INTO gateway_audit.records VALUES (1798247370156308, 'ownership:1', '\x28b52ffd6501c105150b0032d73b1d7049d8001c81be4153bb66b4b479af05e07d4ada17917ce2dafddf2f135a4871a9479e469f71b847bd2feaa5e2cbe42e449c9b14ad8170240ed4b17c2ee57aeb69bde4d12f32f46c3be5a8e996b593b630d7a6d0233fccdb66dff3df97dd7d9e3c39a53d7a5c9acba81b8203024fef8c78f2bc59688bfef22ebb43c68e5235c468d97aab4146000b019dcc8648387272b2c859903efc11afbbe42a72efcbddaa211d0e0c69068903a1ef6993ca9ac406552170a88223a1b0466fe125557061d7d3a67735954cdb499367a5cbd2a977d7a4d1e81bf781828667a54bca758bd5193565d4315555db95c9b8971e560e2c20d0020827280730d5c8987b09590d42c13c74b93c3478027598f8fee1598f175cbc1bd0921eefa1529b0b91bb4103561b46229558f824ed10a40eae08a7871a6c28363c8760792c5a208757c7847798253627099aa42b1f7270810ce33c65e21a1412351c913033a65a0e32eab215d4e6ccdd');
INSERT INTO gateway_audit.records VALUES (-279181802407360, 'ownership:1', '\xa8a4bbfbe2dfb106d6e11c');
INSERT INTO gateway_audit.records VALUES (-236054754814016, 'ownership:1', '\xa8a4bbfbe2dfb106d6e11c');
INSERT INTO gateway_audit.records VALUES (-176586134568690, 'ownership:1', '\xa8a4bbfbe2dfb106d6e11c');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xa8a4bbfbe2dfb106d6e11c');
INSERT INTO gateway_audit.records VALUES (-132137519652803, 'ownership:1', '\xa8a4bbfbe2dfb106d6e11c');
INSERT INTO gateway_audit.records VALUES (-86403168720503, 'ownership:1', '\xa8a4bbfbe2dfb106d6e11c');
INSERT INTO gateway_audit.records VALUES (-47983111696261, 'ownership:1', '\xa8a4bbfbe2dfb106d6e11c');
INSERT INTO gateway_audit.records VALUES (-4482052130772, 'ownership:1', '\xa8a4bbfbe2dfb106d6e11c');
INSERT INTO gateway_audit.records VALUES (1798247370394228, 'ownership:1', '\x28b52ffd650128050d0a00e293341b704be880445411dbb48c2c89fc7cafea85ec26bbd91c3cdaffeb89876dd456d572233716bed51d927b5ccfaa03c242018141623bd7111bd1741763f2f39ff64bd39f4bc2a248c4989ae6e3b9e19aa67979c7a65e578f63faa1add3746426fd713cb1a2a92b05e021c0b19b1218cc28a30cbe6633ccd2d6f9f68a91f3dab976cd38116fa080404a2816c7679be751f2cdf9a29984e217e660a168609276cede682b5516a7b44a324f9c0a122ce7adf576cff58c42012f01ab813d3aa32da745fc1e49612a7608b9c9242ea8548ea3f6ec052a20c0e206f40e305587819b8ac12a420c2cd7c4a925c860632d43325d40a7878aef033cd5918540a8e5f97c9b39a4084318d029a7cdb3a00e51e0e00ecc9502c62508c7fe0198df9a11d4e75573f0567e3cb9ef01d1d195301cc86e64718516a2ca3d099b07d538c8a83b565be8ea9a');
INSERT INTO gateway_audit.records VALUES (-279181802407360, 'ownership:1', '\xe8a9d8fbe2dfb106908e0f');
INSERT INTO gateway_audit.records VALUES (-254131444215385, 'ownership:1', '\xe8a9d8fbe2dfb106908e0f');
INSERT INTO gateway_audit.records VALUES (-207283047827904, 'ownership:1', '\xe8a9d8fbe2dfb106908e0f');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xe8a9d8fbe2dfb106908e0f');
INSERT INTO gateway_audit.records VALUES (-168334302386570, 'ownership:1', '\xe8a9d8fbe2dfb106908e0f');
INSERT INTO gateway_audit.records VALUES (-122386870094570, 'ownership:1', '\xe8a9d8fbe2dfb106908e0f');
INSERT INTO gateway_audit.records VALUES (-26054104915276, 'ownership:1', '\xe8a9d8fbe2dfb106908e0f');
INSERT INTO gateway_audit.records VALUES (1798247370715213, 'ownership:1', '\x28b52ffd65014103bd09003292331f600bdbb06e9b56f497358e58593b6c940e03b490d0a6a4341a6f0a8090cb0128d36826efc5468bfdaa949f55ed3324e5a7b3edb8d84cdb59dd9d68e5657fba66e65baded1ebd17b70288307c53ba04873468d0b4a6b2398d89883a2df6366bf2e65c83ec954435e330189486855f08d6e2c00830063a6d667382250a893dc562417059a236c5a8f969e840280c06058962798465f1d08ab369b23fe91cf2f2e344be67ca6faddad55872ab3a234706f7703c1205909ee6215604b1fa51abdbe95aebd8273eb4af0e993f721a03250060106681f180871a321010bd20b400f8a520cf4381b400c36ae1020ad24320be17a2432dc4c14f084e4988c12304b60a620430283046f040781578028070f25f0598938dfe678b7ae9aa7839a85d66810927b2815c372a445dee49b8f3a0da1e64d42d2b102793cc');
INSERT INTO gateway_audit.records VALUES (-279181802407360, 'ownership:1', '\x9ac1fffbe2dfb106e8cf01');
INSERT INTO gateway_audit.records VALUES (-260309783269231, 'ownership:1', '\x9ac1fffbe2dfb106e8cf01');
INSERT INTO gateway_audit.records VALUES (-254131444215385, 'ownership:1', '\x9ac1fffbe2dfb106e8cf01');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\x9ac1fffbe2dfb106e8cf01');
INSERT INTO gateway_audit.records VALUES (-2204508908241, 'ownership:1', '\x9ac1fffbe2dfb106e8cf01');
INSERT INTO gateway_audit.records VALUES (1798247371075476, 'ownership:1', '\x28b52ffd650145038d0a0062953a1d600de8b435da79dea00082efe429e6455ff293362992dd58c2425f3e67aca7ecf1a93976c71c2be7c92fc2441f194b2ca94384028212723411d9fd7f2e4fd895d6681db656b2418e76ce9091d7a04fcb682d7962d5bea96e5d2b994c759e3dcd31808aa393b91824ae58b1b2781acb5ddb596fdadae62a72aff265317fff479088876371402c443c7ca32031120e8183206d8bddad06388243405603a3813c22d45744f98ef03dc502c481014243e3151a8c89457a099ebf6153a6a94bcfb4de51574a9429f13b273bb5cfcae5a26d713670b0f0ea247c96487d9bb312e4bad85d0b71ee42ccbd7d1c2720c0420860ce013055870137d52238ecc2171e7e3168d6a65c331ab504d85cc02fbd33a7cda3a143323c388bb84261dc09716468003068d80826f4ea9e20806b005dc2fc99ebd901d4d255311cd466960927db40ae4785a8e09e84ce836a1c64d4652b3d6ed596');
INSERT INTO gateway_audit.records VALUES (-279181802407360, 'ownership:1', '\xa8beabfce2dfb1068abb05');
INSERT INTO gateway_audit.records VALUES (-274736762986688, 'ownership:1', '\xa8beabfce2dfb1068abb05');
INSERT INTO gateway_audit.records VALUES (-254131444215385, 'ownership:1', '\xa8beabfce2dfb1068abb05');
INSERT INTO gateway_audit.records VALUES (-253788824282374, 'ownership:1', '\xa8beabfce2dfb1068abb05');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xa8beabfce2dfb1068abb05');
INSERT INTO gateway_audit.records VALUES (-168732375625301, 'ownership:1', '\xa8beabfce2dfb1068abb05');
INSERT INTO gateway_audit.records VALUES (-77088178237205, 'ownership:1', '\xa8beabfce2dfb1068abb05');
INSERT INTO gateway_audit.records VALUES (1798247371049339, 'unchanged:1', '\x28b52ffd4500010d01c50600624c2620504bdb00303120feb4c484e14ea229e0aa2a6c5c92b69439c71b0f9c99745803000f0148cfb904861b3468388facd9e3f59bf9c4b3f2e6419c78a2f94042910d1aac172d2d16048c9fd7600a05434f59da6a6561c601616150a05058ead6faa02d0d9cf6499ef5718ec355e8f6b8d72ca1539a5425ec87cf2a9a2b0221e24880e4e50fc9a5523b254bbcaed5a1ee0beda14df24ea67564a314000ec4c11108ae10100305080efa35009098c51bb8af57df6b5ea944074dbbc5bdf40e6bde505d8ea6ae9c63dda8d074b95770bd46b53ddea85b4072724c19');
INSERT INTO gateway_audit.records VALUES (-279181802407360, 'unchanged:1', '\xf6a5a8fce2dfb10600');
INSERT INTO gateway_audit.records VALUES (-241977549990891, 'unchanged:1', '\xf6a5a8fce2dfb10600');
INSERT INTO gateway_audit.records VALUES (-196630345305275, 'unchanged:1', '\xf6a5a8fce2dfb10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xf6a5a8fce2dfb10600');
INSERT INTO gateway_audit.records VALUES (1798247371407543, 'ownership:1', '\x28b52ffd4500012d01450700728d281f6049db01a08b185b783d8070539229e09f2411bed96d76d359812500971c0c000d06527733584073e64c6723359879e8b8870f5b7bd3512fa69a53af40a4651c46824201e11702442930028c81c387d87b5088c541ed405912b5be53aefd746e1db20b85449290e5138bc290f06a26ddffefa6904486f459c3446bea27a93cde3b5e6457837aa03bf004382dd17831a29f33e771d3ff6447e51aa63dc3c468b1d217002ec4c15108ae48887123048e0a620030383046f040781578028070ed5f2598934dfe676b7ae98a7839a05d06805927b2d95c372a445dee49b8f3a0da1e64d42d2b90395375');
INSERT INTO gateway_audit.records VALUES (-274736762986688, 'ownership:1', '\xee82d4fce2dfb10600');
INSERT INTO gateway_audit.records VALUES (-253788824282374, 'ownership:1', '\xee82d4fce2dfb10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xee82d4fce2dfb10600');
INSERT INTO gateway_audit.records VALUES (-168994891512887, 'ownership:1', '\xee82d4fce2dfb10600');
INSERT INTO gateway_audit.records VALUES (1798247371425056, 'ownership:1', '\x28b52ffd45000114012d0600924b221d70376c003c30ffb3368c90267bc771556f9b283333a564aae1fff5cb0485040083a554c1c18911237c8a46f4684f3b7c9e91f38ae1c59fd390041606ac84e240878e5084d779a988c40b83c4690274f4c0a140409b7888b9bb4b25e34c19ac593f9385454f3adbd59fd9931c0fc60eb780bdbad7eecdf3cc24e652c66aa9949ed58a4e5d4f723707130015c4c11f08ae1688710a0407ff1a000caa6104f6cbab80cbf9ce97b724985eba225e0e68d7d8d2ba68e1e972afc19d07d5f620a36e5901d1dfb7b3');
INSERT INTO gateway_audit.records VALUES (-274736762986688, 'ownership:1', '\xc094d6fce2dfb10600');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xc094d6fce2dfb10600');
INSERT INTO gateway_audit.records VALUES (-171457045619224, 'ownership:1', '\xc094d6fce2dfb10600');
INSERT INTO gateway_audit.records VALUES (-6532146601386, 'ownership:1', '\xc094d6fce2dfb10600');
INSERT INTO gateway_audit.records VALUES (1798247371758701, 'ownership:1', '\x28b52ffd65011b039509005253331d7009d8001cabe5cf3fc00a777747140a28eab929a9536422b7429508438b5b10ec93f32d39333aa7a8d14e446234d94838100975e82aae1e13fa5aa31e43fcdb51236bf533474c9724e5f486d75327b2b7caf8fc983a745354b4a47fff284043406b2976b080c5155770e269a1f8c35f2a1e59f9599a3fa07844fe2111240e6a08880325c24590a67a9eacc4090504a30cd0a10a0e0403da6b2266a554b174b2ed30b961f64d0b31296ff7858f9c5ca01a7d069ec0a625da72e2950ef54c414b57630bdd8db0a2ad554e33d9262090e206da03602a873528b79511671d804d355404f7e0b83df3d0e44280c1650cd605fcd27be6b47907ea500107ff8fabfde3f4e1606f0036986104e6bc7a8d2742c583f4cf0075ba2a8683dacd32e1c40de42a2a44857b129e07d51c64d4752bf84408dd');
INSERT INTO gateway_audit.records VALUES (-274736762986688, 'ownership:1', '\xdaf1fefce2dfb1069a9d02');
INSERT INTO gateway_audit.records VALUES (-265649275005329, 'ownership:1', '\xdaf1fefce2dfb1069a9d02');
INSERT INTO gateway_audit.records VALUES (-185425907822855, 'ownership:1', '\xdaf1fefce2dfb1069a9d02');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xdaf1fefce2dfb1069a9d02');
INSERT INTO gateway_audit.records VALUES (-114170223488646, 'ownership:1', '\xdaf1fefce2dfb1069a9d02');
INSERT INTO gateway_audit.records VALUES (-99685023002810, 'ownership:1', '\xdaf1fefce2dfb1069a9d02');
INSERT INTO gateway_audit.records VALUES (-6532146601386, 'ownership:1', '\xdaf1fefce2dfb1069a9d02');
INSERT INTO gateway_audit.records VALUES (1798247371884782, 'unchanged:1', '\x28b52ffd450001ee02d509000213331c600bd801af5834d7a900474bc9e081ffd16f7a19d9ec0110fa4673043cc8dd1d16433d2b5914b9cbea0d23e6d69cf3354677cd0b82a148287c518c5ec2434f9894e9e9d233ad47a6eba4c993d0f55a6fb3f341d77734d33ab35d27bd16da3d95087bfa778007814ee64268b861c346c13c1d88e80bdc7c41f00be651f7ae6800325008c84a4814bece89d1dbf8f01fe4e20f8a84436edea61e72ddeacb535e544bbdbdfad58c11b36d050b2e8f4b441be26c60b1f06a4b4a24657184dc0b253ee58e5a44c956227cd3af012500b610266121068e1738aa8b01805f1f8ce0b9f00ab840169c0c0cc4acb5f0f297e822b3cc30bc3c40b1f095bc0c4e02d303b321e0ef783b54bc07ff5d4e79d70a19e2ee52e79774907bc220182cf142aa52e281768deded10c475d142d4e59e843b0faaed4146ddb202250bfa10');
INSERT INTO gateway_audit.records VALUES (-279181802407360, 'unchanged:1', '\xdca38efde2dfb106f4b202');
INSERT INTO gateway_audit.records VALUES (-265649275005329, 'unchanged:1', '\xdca38efde2dfb106f4b202');
INSERT INTO gateway_audit.records VALUES (-261861952224554, 'unchanged:1', '\xdca38efde2dfb106f4b202');
INSERT INTO gateway_audit.records VALUES (-173604933277485, 'unchanged:1', '\xdca38efde2dfb106f4b202');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'unchanged:1', '\xdca38efde2dfb106f4b202');
INSERT INTO gateway_audit.records VALUES (-132137519652803, 'unchanged:1', '\xdca38efde2dfb106f4b202');
INSERT INTO gateway_audit.records VALUES (-81002904800563, 'unchanged:1', '\xdca38efde2dfb106f4b202');
INSERT INTO gateway_audit.records VALUES (1798247372270895, 'forwarded:1', '\x28b52ffd650184056d0b0062983e1b802974880652b4b4562b9648be2821c649e5264592fbe933a2bc3098502474f5782d2e87221defa6e39274a01e54fec8fcb544efb68ad162b68e433d8d9e6de956938ef7921f2d3cd85bca28f3bf68844b8442efcaec8822297da42b390c3597131f4e72729c0ed72f688ea51859cc2ffa2858249e6091d0fc5bad4795bc91fe597a3f496b5fe4a866587d80e111c8bc697a5b9ecf1dd3c49acc1d4d8927a90f9788f619330bd010c0b84b070ac9c5282b59a54551f360461965943383823e088f40502c944e3b67e675952a9d29ad92de349363a31f63a40c49ad9a7178e03a580990a33322669879b6e43569eb9cb04c129713226ab7a81f260080291276a520a9221a04ca13807282e61d4ecd5d788026772c4b1e64c2bce145a5c4b8d2457142f34eba4e8586b7744d1654e93e48f72b165c5224886470bb0edc135f10606fb9badb7e792b870c393c1a418d92018d30aa302167321943ae1b15a22ef724dc79506d0f32ea9615fbd448ef');
INSERT INTO gateway_audit.records VALUES (-279181802407360, 'forwarded:1', '\xdeb4bdfde2dfb106acba0c');
INSERT INTO gateway_audit.records VALUES (-278866494760852, 'forwarded:1', '\xdeb4bdfde2dfb106acba0c');
INSERT INTO gateway_audit.records VALUES (-239088336428240, 'forwarded:1', '\xdeb4bdfde2dfb106acba0c');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'forwarded:1', '\xdeb4bdfde2dfb106acba0c');
INSERT INTO gateway_audit.records VALUES (-162359225732339, 'forwarded:1', '\xdeb4bdfde2dfb106acba0c');
INSERT INTO gateway_audit.records VALUES (-21218850464474, 'forwarded:1', '\xdeb4bdfde2dfb106acba0c');
INSERT INTO gateway_audit.records VALUES (1798247373817116, 'ownership:1', '\x28b52ffd65011103ad0700a2ce271a9027749b8e76a811d2fa219ba3fa98cdee7025fbac105dff72028de34c73d7f4368bb358eb62fef2a7da2bf4ed49479e50a6972d680009018dcc547060a3468d3dc23d8e94dd6ef7e2e2e671afb6d966e10c1814900e8884f76933e6ab8b1d93ee7f409cc413241008ae89e7bbffcf74cc35992549769d844ccab9524bd463ee1d88862e8395801e9d919637f78889c54ae60913519364079b8a3de7057b1d000053c1c83240a0063c97179b3990e28b0c030ad243203e0aa24312c4c119084e1388c108049bfe1a010caa6104f4cbab804bf9ce77b724885eba125e0e64d7c8e2ba6821ea724fc29d07d5f620a36e59010154a23d');
INSERT INTO gateway_audit.records VALUES (-274736762986688, 'ownership:1', '\xb894fafee2dfb10692ef01');
INSERT INTO gateway_audit.records VALUES (-234969763435765, 'ownership:1', '\xb894fafee2dfb10692ef01');
INSERT INTO gateway_audit.records VALUES (-172505283306278, 'ownership:1', '\xb894fafee2dfb10692ef01');
INSERT INTO gateway_audit.records VALUES (-149421916006116, 'ownership:1', '\xb894fafee2dfb10692ef01');
INSERT INTO gateway_audit.records VALUES (-25087308687436, 'ownership:1', '\xb894fafee2dfb10692ef01');
INSERT INTO gateway_audit.segments VALUES ('unchanged:1', 1798247371049339, 1798247371884782, 2040);
INSERT INTO gateway_audit.segments VALUES ('forwarded:1', 1798247372168857, 1798247372270895, 1181);
INSERT INTO gateway_audit.segments VALUES ('ownership:1', 1798247369920681, 1798247373817116, 8701);
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-26 01:00:00+00', '1dfb3a3b-9ade-4014-9b40-585ed12f14a7', 4, 1, 0, 11, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-26 01:00:00+00', '1dfb3a3b-9ade-4014-9b40-585ed12f14a7', 1, 0, 1, 0, 0, 0, 'address', '127.0.0.1');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-26 01:00:00+00', '1dfb3a3b-9ade-4014-9b40-585ed12f14a7', 2, 1, 1, 0, 0, 0, 'key', 'key_b59d153b-0e18-4fbe-8fe5-1e655f5a08e9');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-26 01:00:00+00', '602da583-4921-457b-92bd-8eee77c2346c', 0, 0, 0, 6, 0, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_callers VALUES ('2026-12-26 01:00:00+00', 'a50a04e9-c9c4-447c-b319-64cd14361363', 1, 0, 0, 1, 1, 0, 'key', 'worker');
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-26 00:00:00+00', '1dfb3a3b-9ade-4014-9b40-585ed12f14a7', 7, 2, 2, 11, 0, 0, 0, 2, 0, 0, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-26 00:00:00+00', '602da583-4921-457b-92bd-8eee77c2346c', 0, 0, 0, 6, 0, 0, 0, 0, 0, 0, 0, 0);
INSERT INTO gateway_audit.usage_days VALUES ('day', '2026-12-26 00:00:00+00', 'a50a04e9-c9c4-447c-b319-64cd14361363', 1, 0, 0, 1, 1, 0, 0, 0, 0, 0, 1, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-26 01:00:00+00', '1dfb3a3b-9ade-4014-9b40-585ed12f14a7', 7, 2, 2, 11, 0, 0, 0, 2, 0, 0, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-26 01:00:00+00', '602da583-4921-457b-92bd-8eee77c2346c', 0, 0, 0, 6, 0, 0, 0, 0, 0, 0, 0, 0);
INSERT INTO gateway_audit.usage_hours VALUES ('hour', '2026-12-26 01:00:00+00', 'a50a04e9-c9c4-447c-b319-64cd14361363', 1, 0, 0, 1, 1, 0, 0, 0, 0, 0, 1, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '1dfb3a3b-9ade-4014-9b40-585ed12f14a7', 7, 2, 2, 11, 0, 0, 0, 2, 0, 0, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', '602da583-4921-457b-92bd-8eee77c2346c', 0, 0, 0, 6, 0, 0, 0, 0, 0, 0, 0, 0);
INSERT INTO gateway_audit.usage_months VALUES ('month', '2026-12-01 00:00:00+00', 'a50a04e9-c9c4-447c-b319-64cd14361363', 1, 0, 0, 1, 1, 0, 0, 0, 0, 0, 1, 0);
INSERT INTO gateway_audit.usage_periods VALUES ('month', '2026-12-01 00:00:00+00', 8, 2, 2, 18, 1, 720, 3);
INSERT INTO gateway_audit.usage_periods VALUES ('day', '2026-12-26 00:00:00+00', 8, 2, 2, 18, 1, 720, 3);
INSERT INTO gateway_audit.usage_periods VALUES ('hour', '2026-12-26 01:00:00+00', 8, 2, 2, 18, 1, 1921, 3);
INSERT INTO gateway_audit.usage_writers VALUES ('CG345Q7VGZFPZQCT75M322LOR4', 3, '2026-12-26 01:09:34.660028+00');
INSERT INTO gateway_locks.additions VALUES ('lines', 1, '2026-12-26 01:09:29.364289+00');
INSERT INTO gateway_locks.leases VALUES ('1dfb3a3b-9ade-4014-9b40-585ed12f14a7', 'KKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKKK', 'fd7f8316-052b-460f-b581-b22ea34881ae', 1798247369912200, '2026-12-26 02:09:29.912+00', '2026-12-26 01:09:29.912+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('1dfb3a3b-9ade-4014-9b40-585ed12f14a7', 'migration', '4d883dd4-0ca7-4203-9295-d8387869e365', 1798247370030193, '2027-03-26 01:09:30.03+00', '2026-12-26 01:09:30.03+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('1dfb3a3b-9ade-4014-9b40-585ed12f14a7', 'nightly.done', '961d0118-b758-43de-8693-da3be3c434c7', 1798247371021224, '2026-12-26 13:09:31.021+00', '2026-12-26 01:09:31.021+00', 'cron-3 pid 4711 (started 2026-12-26T01:09:30.703Z)', false);
INSERT INTO gateway_locks.leases VALUES ('a50a04e9-c9c4-447c-b319-64cd14361363', 'report:7', '0e06627d-def5-4c92-ad75-fbffd066e042', 1798247371745494, '2026-12-26 01:19:31.745+00', '2026-12-26 01:09:31.745+00', 'cron-3 pid 4711', false);
INSERT INTO gateway_locks.leases VALUES ('1dfb3a3b-9ade-4014-9b40-585ed12f14a7', 'report:7', '0ae4e5d8-00b9-4ca3-9469-8c44a272e1ad', 1798247370142072, '2026-12-26 01:19:30.142+00', '2026-12-26 01:09:30.142+00', 'cron-3 pid 4711', true);
INSERT INTO gateway_locks.lines VALUES ('1dfb3a3b-9ade-4014-9b40-585ed12f14a7', 'report:7', '\x01000001971b558f427a2afe576f1000000000033039366632376431386631633539326200427a2afe62ce000043198dfc5f6098f0971b558f00003263643435633333323535613466383500427a2afe62edb00043198dfc5f7f3180971b558f00003433303035383935613262336236626500427a2afe630d200043198dfc5f9defdc971b558f0000', '2026-12-26 01:11:33.306+00');
INSERT INTO gateway_locks.migrations VALUES (1, '2026-12-26 01:09:29.364289+00');
INSERT INTO gateway_locks.projects VALUES ('ffffffff-ffff-ffff-ffff-ffffffff0000', 1798247379659546, 0, '2026-12-26 01:09:38.66818+00', '2026-12-26 01:09:00+00', 6, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('1dfb3a3b-9ade-4014-9b40-585ed12f14a7', 1798247371021224, 4, '2026-12-26 01:09:39.721303+00', '2026-12-26 01:09:00+00', 14, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('a50a04e9-c9c4-447c-b319-64cd14361363', 1798247371745494, 1, '2026-12-26 01:09:30.863489+00', '2026-12-26 01:09:00+00', 2, 0, '1970-01-01 00:00:00+00', 0, 0);
INSERT INTO gateway_locks.projects VALUES ('602da583-4921-457b-92bd-8eee77c2346c', 1798247373799772, 0, '2026-12-26 01:09:32.808114+00', '2026-12-26 01:09:00+00', 6, 0, '1970-01-01 00:00:00+00', 0, 0);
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
ALTER TABLE ONLY gateway_locks.leases
    ADD CONSTRAINT leases_pkey PRIMARY KEY (project, key);
ALTER TABLE ONLY gateway_locks.lines
    ADD CONSTRAINT lines_pkey PRIMARY KEY (project, name);
ALTER TABLE ONLY gateway_locks.migrations
    ADD CONSTRAINT migrations_pkey PRIMARY KEY (version);
ALTER TABLE ONLY gateway_locks.projects
    ADD CONSTRAINT projects_pkey PRIMARY KEY (id);
CREATE INDEX records_segment_key_idx ON gateway_audit.records USING btree (segment, key);
CREATE INDEX leases_by_expiry ON gateway_locks.leases USING btree (project, expires_at) WHERE (expires_at IS NOT NULL);
ALTER INDEX gateway_audit.usage_pkey ATTACH PARTITION gateway_audit.usage_days_pkey;
ALTER INDEX gateway_audit.usage_pkey ATTACH PARTITION gateway_audit.usage_hours_pkey;
ALTER INDEX gateway_audit.usage_pkey ATTACH PARTITION gateway_audit.usage_months_pkey;
