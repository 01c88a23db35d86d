-- A report that only the holder of a lock may write. A worker can lose its lock without noticing, for example because
-- its machine was asleep. Its fencing token is lower than that of the next holder, so its write is refused.
-- Each worker has to store its token before it reads, and pass it with every write.
CREATE TABLE reports (
  name text PRIMARY KEY,
  body text NOT NULL,
  fencing_token bigint NOT NULL -- of the lease under which the row was last read or written
);

CREATE FUNCTION refuse_late_write() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF NEW.fencing_token < OLD.fencing_token THEN
    RAISE EXCEPTION 'late write: the lock has had another holder since';
  END IF;
  RETURN NEW;
END $$;

CREATE TRIGGER refuse_late_write BEFORE UPDATE ON reports FOR EACH ROW EXECUTE FUNCTION refuse_late_write();
