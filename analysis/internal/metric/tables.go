package metric

// A Table is a set of the report's tables.
type Table int

// The tables that take their columns from the declarations.
const (
	SpeedTable          Table = 1 << iota // Throughput and latency, including faults
	AvailabilityTable                     // Availability
	WindowTable                           // Good requests in the worst window
	CostTable                             // Cost per successful request, and load generator lag
	InDoubtTable                          // Transactions in doubt
	TransactionTable                      // Transactions over the whole run
	RecoveryTable                         // Recovery, which has a row for each fault
	MessageFaultTable                     // Messages by fault
	AccessTable                           // Latency of reads and writes
	BaselineAccessTable                   // the same before the first fault
	FaultAccessTable                      // the same during each fault
	FaultLatencyTable                     // Requests under each fault
)

// Metrics returns the columns of a table: the metrics that it begins with, and then those that declare the table,
// in the order of their declarations.
func (t Table) Metrics(first ...ID) (all []Metric) {
	for _, id := range first {
		all = append(all, id.Metric())
	}
	for _, m := range catalog() {
		if m.Tables&t != 0 {
			all = append(all, m)
		}
	}
	return all
}

// in returns the metric, shown in the given tables.
func (m Metric) in(tables Table) Metric {
	m.Tables = tables
	return m
}
