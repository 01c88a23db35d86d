-- Small rows that only inform, such as one for each gateway or job. Package internal/storage/lists describes them.

CREATE TABLE gateway_audit.lists (
    list  text COLLATE "C",
    grp   text COLLATE "C", -- for example a project's id
    name  text COLLATE "C",
    value json NOT NULL,
    PRIMARY KEY (list, grp, name)
);

-- Changes rows that still have their old values; '' means no row. Returns for each: 0 applied, 1 outdated, 2 no room.
CREATE FUNCTION gateway_audit.swap_rows(of_list text, per_group int, per_list int, groups text[], names text[], olds text[], news text[])
RETURNS int[] LANGUAGE plpgsql AS $$
DECLARE
    outcomes int[] := '{}';
    in_list  bigint; -- counted when the first row is added
BEGIN
    PERFORM pg_advisory_xact_lock(hashtext('gateway_audit.lists'), hashtext(of_list)); -- or two could take the last place
    FOR i IN 1 .. cardinality(groups) LOOP
        outcomes[i] := 0;
        IF olds[i] <> coalesce((SELECT value::text FROM gateway_audit.lists WHERE (list, grp, name) = (of_list, groups[i], names[i])), '') THEN
            outcomes[i] := 1;
        ELSIF news[i] = '' THEN
            DELETE FROM gateway_audit.lists WHERE (list, grp, name) = (of_list, groups[i], names[i]);
        ELSIF olds[i] <> '' THEN
            UPDATE gateway_audit.lists SET value = news[i]::json WHERE (list, grp, name) = (of_list, groups[i], names[i]);
        ELSE
            in_list := coalesce(in_list, (SELECT count(*) FROM gateway_audit.lists WHERE list = of_list));
            IF in_list >= per_list OR (SELECT count(*) FROM gateway_audit.lists WHERE (list, grp) = (of_list, groups[i])) >= per_group THEN
                outcomes[i] := 2;
            ELSE
                INSERT INTO gateway_audit.lists VALUES (of_list, groups[i], names[i], news[i]::json);
                in_list := in_list + 1;
            END IF;
        END IF;
    END LOOP;
    RETURN outcomes;
END $$;
