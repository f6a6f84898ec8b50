package main

import (
	"context"
	"database/sql"
	"strconv"
	"time"

	"github.com/magiconair/properties"
	"github.com/pingcap/go-ycsb/pkg/client"
	"github.com/pingcap/go-ycsb/pkg/measurement"
	"github.com/pingcap/go-ycsb/pkg/prop"
	"github.com/pingcap/go-ycsb/pkg/ycsb"

	"nines/bench"
	"nines/workloads"
)

// ycsbRate runs go-ycsb's client as its CLI does, with the default histograms.
func ycsbRate(threads int, d time.Duration) (float64, error) {
	w, err := mixed()
	if err != nil {
		return 0, err
	}
	p := properties.NewProperties()
	for key, value := range map[string]string{
		prop.ThreadCount:     strconv.Itoa(threads),
		prop.OperationCount:  strconv.Itoa(1 << 50), // effectively unlimited, because the context ends the run
		prop.MeasurementType: "histogram",
	} {
		if _, _, err := p.Set(key, value); err != nil {
			return 0, err
		}
	}
	measurement.InitMeasure(p)
	given := givenWorkload{from: w, threads: make([]ycsbThread, threads)}
	began := time.Now()
	ctx, cancel := context.WithTimeout(context.Background(), d)
	defer cancel()
	client.NewClient(p, &given, client.DbWrapper{DB: nullDB{}}).Run(ctx)
	n := 0
	for i := range given.threads {
		n += given.threads[i].n
	}
	return float64(n) / time.Since(began).Seconds(), nil
}

// givenWorkload feeds go-ycsb the operations of a nines workload.
type givenWorkload struct {
	ycsb.Workload // nil; its other methods are never called
	from          *workloads.Workload
	threads       []ycsbThread
}

type ycsbThread struct {
	source bench.Source
	op     bench.Op
	n      int
	_      [64]byte // padding against false sharing
}

type threadKey struct{}

func (g *givenWorkload) InitThread(ctx context.Context, id, _ int) context.Context {
	t := &g.threads[id]
	t.source = g.from.Source()
	return context.WithValue(ctx, threadKey{}, t)
}

func (*givenWorkload) CleanupThread(context.Context) {}

func (*givenWorkload) DoTransaction(ctx context.Context, db ycsb.DB) error {
	t := ctx.Value(threadKey{}).(*ycsbThread)
	t.source.Next(&t.op)
	t.n++
	if t.op.Kind == bench.Read {
		_, err := db.Read(ctx, "", "", nil)
		return err
	}
	return db.Update(ctx, "", "", nil)
}

// nullDB responds immediately.
type nullDB struct {
	ycsb.DB // nil; its other methods are never called
}

func (nullDB) ToSqlDB() *sql.DB                                                { return nil }
func (nullDB) InitThread(ctx context.Context, _, _ int) context.Context        { return ctx }
func (nullDB) CleanupThread(context.Context)                                   {}
func (nullDB) Update(context.Context, string, string, map[string][]byte) error { return nil }
func (nullDB) Read(context.Context, string, string, []string) (map[string][]byte, error) {
	return nil, nil
}
