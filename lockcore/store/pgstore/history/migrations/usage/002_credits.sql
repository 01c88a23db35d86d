-- Credits, and the refusals by their limits. Gateways of 0.6.0 and before go on calling add_usage, which keeps these columns.

ALTER TABLE gateway_audit.usage
    ADD credits                bigint NOT NULL DEFAULT 0,
    ADD over_credits_per_day   bigint NOT NULL DEFAULT 0, -- over_requests_per_day includes these
    ADD over_credits_per_month bigint NOT NULL DEFAULT 0; -- over_requests_per_month includes these

-- Calls add_usage, and then adds the three further numbers of those entries that add_usage has added.
CREATE FUNCTION gateway_audit.add_usage_with_credits(of_writer text, after bigint, writer_age interval, keep_callers int,
    periods text[], starts timestamptz[], added jsonb, callers jsonb) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    done    bigint;
    reached bigint;
    entry   record;
BEGIN
    PERFORM gateway_audit.lock_usage();
    done := coalesce((SELECT entries FROM gateway_audit.usage_writers WHERE writer = of_writer), 0);
    reached := gateway_audit.add_usage(of_writer, after, writer_age, keep_callers, periods, starts, added, callers);

    FOR entry IN
        SELECT * FROM jsonb_to_recordset(added) AS a (number bigint, project_id uuid, n bigint[]), unnest(periods, starts) AS p (period, start)
        WHERE number > done AND number <= reached AND 0 < ANY (n[13:15])
    LOOP
        UPDATE gateway_audit.usage SET credits = credits + entry.n[13],
            over_credits_per_day = over_credits_per_day + entry.n[14], over_credits_per_month = over_credits_per_month + entry.n[15]
        WHERE period = entry.period AND start = entry.start AND project_id = entry.project_id;
    END LOOP;
    RETURN reached;
END $$;
