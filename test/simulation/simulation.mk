##@ Measure
.PHONY: simulate
simulate: deps ## the controller under random faults and edits, on virtual time: [SEEDS=1..2000] [PROCESSES=1] [FLEET=1] [TAKEOVER=1] [COORDINATION=1] [CALENDAR=1] [BURST=1] [QUARTER=1] [FORECAST=1] [CUSTOMERS=1] [TAPE=1]
	@node test/simulation/main.ts --seeds $(or $(SEEDS),1..2000) --processes $(or $(PROCESSES),1) $(if $(FLEET),--fleet) $(if $(TAKEOVER),--takeover) $(if $(COORDINATION),--coordination) $(if $(CALENDAR),--calendar) $(if $(BURST),--burst) $(if $(QUARTER),--quarter) $(if $(FORECAST),--forecast) $(if $(CUSTOMERS),--customers) $(if $(TAPE),--tape)
