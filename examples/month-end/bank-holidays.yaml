# An administrator applies this in the namespace of the operator, and adds each further year.
apiVersion: v1
kind: ConfigMap
metadata:
  name: bank-holidays
  namespace: lockedcron-system
  labels:
    lockedcron.io/calendar: "true"
data:
  days: |
    2027-01-01 # New Year
    2027-03-26 # Good Friday
    2027-03-29 # Easter Monday
    2027-05-01 # Labour Day
    2027-12-25/2027-12-26 # Christmas
    2028-01-01 # New Year
    2028-04-14 # Good Friday
    2028-04-17 # Easter Monday
    2028-05-01 # Labour Day
    2028-12-25/2028-12-26 # Christmas
