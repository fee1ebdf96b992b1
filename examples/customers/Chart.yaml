# One billing job for each customer. docs/recipes.md explains it.
#   helm install bill examples/customers
apiVersion: v2
name: customers
description: One nightly LockedCronJob for each customer
version: 1.0.0
