-- The registry of projects and keys. Rows are only added; package internal/registry/changes describes them.

CREATE TABLE gateway_registry.changes (
    number     bigint PRIMARY KEY, -- counts from 1, without gaps
    stamp      uuid NOT NULL,      -- random; after a restore, it tells two changes with one number apart
    time       timestamptz NOT NULL,
    request_id text NOT NULL,
    made_by    text NOT NULL,      -- key id of the manager, or the name of a command
    project    uuid NOT NULL,
    key_id     text COLLATE "C" NOT NULL, -- empty for a change of the project itself
    state      json NOT NULL
);

CREATE INDEX changes_of_project ON gateway_registry.changes (project, number);
