-- Your application writes this table.
CREATE TABLE usage (
  id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  customer text NOT NULL,
  used_at timestamptz NOT NULL,
  amount numeric NOT NULL
);

-- The key lets a month run again without booking a row twice.
CREATE TABLE booking (
  usage_id bigint PRIMARY KEY REFERENCES usage,
  invoice_date date NOT NULL
);

CREATE TABLE invoice (
  invoice_date date,
  customer text,
  total numeric NOT NULL,
  token bigint NOT NULL,
  PRIMARY KEY (invoice_date, customer)
);
