-- The audit history. Package internal/audit/history describes segments and their records.

CREATE TABLE gateway_audit.segments (
    name     text COLLATE "C" PRIMARY KEY,
    first_us bigint NOT NULL, -- times of its oldest and its latest event, in Unix microseconds
    last_us  bigint NOT NULL,
    size     bigint NOT NULL  -- bytes
);

-- Rows are deleted with their segment. A foreign key would cost a check for each.
CREATE TABLE gateway_audit.records (
    key     bigint NOT NULL,
    segment text COLLATE "C" NOT NULL,
    value   bytea NOT NULL
) WITH (toast_tuple_target = 8160, autovacuum_vacuum_scale_factor = 0.05); -- values are compressed already

CREATE INDEX ON gateway_audit.records (segment, key);
