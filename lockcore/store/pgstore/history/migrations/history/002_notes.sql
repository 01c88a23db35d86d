-- Package internal/audit/history describes the notes.
CREATE TABLE gateway_audit.notes (
    name text PRIMARY KEY,
    text text NOT NULL
) WITH (fillfactor = 50); -- a note's next version fits on its page, even in a full database
