-- The requests that wait for a lock, at all gateways. Losing a row costs their order, but no lock.
CREATE TABLE IF NOT EXISTS gateway_locks.lines (
    project    uuid,
    name       text COLLATE "C",     -- the lock key; for the slots of a key, KEY.slot-*
    record     bytea NOT NULL,       -- in the format of the package waitline
    expires_at timestamptz NOT NULL, -- when the row can be deleted
    PRIMARY KEY (project, name)
) WITH (
    fillfactor = 50,           -- a row's next version fits on its page, so the index doesn't change
    toast_tuple_target = 8160, -- a record changes with every request, so compressing it isn't worth the time
    vacuum_truncate = false
);
