-- A table written by the lock holder. The trigger rejects updates whose fencing token is lower than the stored one.
CREATE TABLE report (id int PRIMARY KEY, fence bigint NOT NULL, text text NOT NULL);

CREATE FUNCTION reject_stale_fencing_token() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF NEW.fence < OLD.fence THEN
    RAISE EXCEPTION 'fencing token % is older than %: another client has acquired the lock', NEW.fence, OLD.fence;
  END IF;
  RETURN NEW;
END $$;

CREATE TRIGGER fenced BEFORE UPDATE ON report FOR EACH ROW EXECUTE FUNCTION reject_stale_fencing_token();
