-- Your application writes these two tables.
CREATE TABLE purchase (customer text NOT NULL, made_at timestamptz NOT NULL, amount numeric NOT NULL);
CREATE TABLE session (id text PRIMARY KEY, expires_at timestamptz NOT NULL);

-- The key lets a night run again without a second invoice.
CREATE TABLE daily_invoice (
  period_end timestamptz,
  customer text,
  total numeric NOT NULL,
  PRIMARY KEY (period_end, customer)
);
