package metric

import (
	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/loss"
	"nines/results"
)

// The metrics of the workload messages. The workload watchers has those of single deliveries too.
const (
	PublishDowntime    ID = "publish_downtime_ms"
	DeliveryDowntime   ID = "delivery_downtime_ms"
	LostMessages       ID = "lost_messages"
	DuplicatedMessages ID = "duplicated_messages"
	ReorderedMessages  ID = "reordered_messages"
	UnexpectedMessages ID = "unexpected_messages"
	EndToEndP50        ID = "end_to_end_p50_ms"
	EndToEndP99        ID = "end_to_end_p99_ms"
	EndToEndMax        ID = "end_to_end_max_ms"
	BacklogTime        ID = "backlog_time_ms"
)

// ofKeys maps the metrics that have another name for messages to their names for keys.
var ofKeys = map[ID]ID{PublishDowntime: WriteDowntime, DeliveryDowntime: ReadDowntime, LostMessages: LostWrites}

// ForKeys returns the ID under which other workloads report the same metric.
func (id ID) ForKeys() ID {
	if same, ok := ofKeys[id]; ok {
		return same
	}
	return id
}

// ForMessages is the inverse of [ID.ForKeys].
func (id ID) ForMessages() ID {
	for own, same := range ofKeys {
		if same == id {
			return own
		}
	}
	return id
}

func messages() []Metric {
	renamed := func(m Metric, id ID, definition string) Metric {
		trial, episode := m.Trial, m.Episode
		m.ID, m.Definition = id, definition
		m.Requires |= Broker
		m.GoBench = GoUnits{}
		m.Trial = func(s *analysis.Summary) Sample {
			if s.Messages == nil || s.Watchers != nil {
				return None()
			}
			return trial(s)
		}
		m.Episode = func(e *Episode) Sample {
			if e.Trial.Messages == nil || e.Trial.Watchers != nil {
				return None()
			}
			return episode(e)
		}
		return m
	}
	of := func(m Metric, read func(*loss.Messages) Sample) Metric {
		orNone := func(all *loss.Messages) Sample {
			if all == nil {
				return None()
			}
			return read(all)
		}
		m.Better = results.Less
		m.Requires |= Deliveries
		m.Trial = func(s *analysis.Summary) Sample { return orNone(s.Messages) }
		m.Episode = func(e *Episode) Sample { return orNone(e.Messages) }
		return m
	}
	count := func(id ID, definition string, read func(*loss.Messages) int) Metric {
		declared := Metric{ID: id, Unit: Count, Definition: definition, Aggregate: Sum, Tables: MessageFaultTable}
		declared.Group = flaws.Record
		declared.Safety = true
		return of(declared, func(m *loss.Messages) Sample { return Of(read(m)) })
	}
	endToEnd := func(id ID, q float64, which string, join Join) Metric {
		m := of(Metric{
			ID: id, Unit: Milliseconds, Missing: TooFewSamples, Group: groupOfQuantile(q), Join: join,
			Definition: which + " time from the scheduled send time of a message until its first delivery, or of a write until a watcher had its value or a later one, over the whole measured period",
		}, func(m *loss.Messages) Sample {
			if m.EndToEnd == nil {
				return None()
			}
			return Latency(m.EndToEnd, q)
		})
		m.Episode = nil
		return m
	}
	return []Metric{
		renamed(writeDowntime(), PublishDowntime, "total time in which no node confirmed a message"+untilNext),
		renamed(readDowntime(), DeliveryDowntime, "total time in which no new message reached a consumer, also because none could be published"+untilNext),
		renamed(lostWrites(), LostMessages, "confirmed messages that were never delivered; a lower bound unless the broker reported that it held no more").in(MessageFaultTable),
		count(DuplicatedMessages, "deliveries of a message that had been delivered before, or of an event to the same watcher", func(m *loss.Messages) int { return m.Duplicated }),
		count(ReorderedMessages, "messages that a consumer received after a later one of the same publisher, or events that a watcher received after a later one", func(m *loss.Messages) int { return m.Reordered }),
		count(UnexpectedMessages, "deliveries of a message or an event that was damaged, rejected or never sent", func(m *loss.Messages) int { return m.Unexpected }),
		endToEnd(EndToEndP50, 0.5, "median", Percentile),
		endToEnd(EndToEndP99, 0.99, "99th percentile of the", Percentile),
		endToEnd(EndToEndMax, 1, "longest", HighestPart),
		of(Metric{
			ID: BacklogTime, Unit: Milliseconds, Group: flaws.Duration, Join: HighestPart, Tables: MessageFaultTable, Requires: Broker,
			Definition: "time from the end of the delivery outage, or from the start of the fault if there was none, until every earlier message had been delivered",
		}, func(m *loss.Messages) Sample { return Of(m.Backlog) }),
	}
}
