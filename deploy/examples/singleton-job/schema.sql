-- One row, with the highest fencing token that any writer has presented.
CREATE TABLE fence (token bigint NOT NULL);
INSERT INTO fence VALUES (0);

CREATE TABLE report (id bigserial PRIMARY KEY, token bigint NOT NULL, text text NOT NULL);
