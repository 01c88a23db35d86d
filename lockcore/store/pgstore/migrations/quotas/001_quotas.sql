-- The requests counted against small daily and monthly quotas. The table is unlogged, so that counting never waits for
-- a disk or a standby. A crash or a failover empties it, and gateways then resume from the recorded usage.
CREATE UNLOGGED TABLE IF NOT EXISTS gateway_locks.quotas (
    project    uuid,
    name       text,        -- the limit's name in the policy
    start      timestamptz, -- of the day or month
    taken      bigint NOT NULL,
    changed_at timestamptz NOT NULL DEFAULT now(),
    PRIMARY KEY (project, name, start)
) WITH (fillfactor = 50, vacuum_truncate = false);
