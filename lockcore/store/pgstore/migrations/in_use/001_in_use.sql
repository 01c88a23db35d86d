-- What all gateways on this store must use: 'audit_history' and 'registry'.
CREATE TABLE IF NOT EXISTS gateway_locks.in_use (name text PRIMARY KEY);
