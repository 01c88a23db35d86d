-- The counts of rate limits, other than those in the tables projects, callers and days.
CREATE TABLE IF NOT EXISTS gateway_locks.windows (
    project uuid,
    seconds bigint,               -- length of the window
    id      uuid,                 -- hash of the route or group, and the caller; all ones in the row that counts the callers' rows
    ends_at timestamptz NOT NULL,
    count   bigint NOT NULL,
    PRIMARY KEY (project, seconds, id)
) WITH (fillfactor = 70, vacuum_truncate = false);

-- For the purge, which would otherwise read the rows of long windows again and again.
CREATE INDEX IF NOT EXISTS windows_by_end ON gateway_locks.windows (ends_at);
