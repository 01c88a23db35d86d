-- Each month's record of the policy file, which labels its bill. See TermsRecord in package usage.
-- The table can exist already: restoring a dump of 0.29.0 with pg_restore --clean keeps it, but resets the additions.

CREATE TABLE IF NOT EXISTS gateway_audit.usage_terms (
    start timestamptz,      -- of the month
    key   text COLLATE "C", -- default, plan:NAME or project:UUID
    terms text NOT NULL,    -- JSON
    PRIMARY KEY (start, key)
);
