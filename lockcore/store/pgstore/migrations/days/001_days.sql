-- The requests of single callers in a UTC day. They can't be in the table callers, whose rows any gateway purges after
-- two minutes.
CREATE TABLE IF NOT EXISTS gateway_locks.days (
    project uuid,
    caller  uuid,                 -- hash of the user id or the address; all ones in the row that counts a project's callers
    day     timestamptz NOT NULL, -- its start
    count   bigint NOT NULL,
    PRIMARY KEY (project, caller)
) WITH (fillfactor = 70, vacuum_truncate = false);

-- For the purge, which finds nothing for most of a day.
CREATE INDEX IF NOT EXISTS days_by_day ON gateway_locks.days (day);
