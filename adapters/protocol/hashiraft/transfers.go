package hashiraft

import (
	"fmt"
	"reflect"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// transfers follows the library's leadership transfers through its private fields, because its API does not suffice.
// The future of a transfer fails at its timeout even if the library goes on refusing commands, nothing ends a blocked
// transfer, and [proposals] cannot wait for the futures of refused commands.
type transfers struct {
	active       *int32        // the library's flag
	replications reflect.Value // the library's map from followers to the state of their replication

	// queues are the channels on which a transfer asks the replication to a follower to catch up. Each holds one
	// request, and a further transfer blocks until replication takes it. If replication ends first, raft v1.7.3 never
	// ends that transfer: the node refuses writes whenever it leads, and two goroutines outlive its shutdown.
	// See https://github.com/hashicorp/raft/issues/696.
	queues []reflect.Value // owned by the library's main goroutine until the shutdown
}

// The private fields. The first is in raft.Raft, the next two are in the first, and the last is in a replication.
const (
	leaderField       = "leaderState"
	activeField       = "leadershipTransferInProgress"
	replicationsField = "replState"
	queueField        = "triggerDeferErrorCh"
)

// checkPrivateFields reports whether the type raft.Raft has the fields that [transfers] reads. A program can be built
// with another version of the library than nines requires.
func checkPrivateFields(library reflect.Type) error {
	var err error
	field := func(in reflect.Type, name string, kind reflect.Kind) reflect.Type {
		if err != nil {
			return nil
		}
		if in.Kind() == reflect.Struct {
			if f, ok := in.FieldByName(name); ok && f.Type.Kind() == kind {
				return f.Type
			}
		}
		err = fmt.Errorf("this version of hashicorp/raft has no %s field %s in %s, which the adapter needs: "+
			"build with github.com/hashicorp/raft v1.7.3", kind, name, in)
		return nil
	}
	leader := field(library, leaderField, reflect.Struct)
	field(leader, activeField, reflect.Int32)
	replications := field(leader, replicationsField, reflect.Map)
	if err != nil {
		return err
	}
	replication := replications.Elem()
	if replication.Kind() == reflect.Pointer && replications.Key() == reflect.TypeFor[raft.ServerID]() {
		replication = replication.Elem()
	} else {
		replication = replications // no struct, so the error names the map's type
	}
	field(replication, queueField, reflect.Chan)
	return err
}

// transfersOf needs a library that has passed [checkPrivateFields].
func transfersOf(r *raft.Raft) transfers {
	leader := privateField(reflect.ValueOf(r).Elem(), leaderField)
	return transfers{
		active:       (*int32)(privateField(leader, activeField).Addr().UnsafePointer()),
		replications: privateField(leader, replicationsField),
	}
}

// inProgress reports whether the library refuses commands because of a transfer.
func (t *transfers) inProgress() bool { return atomic.LoadInt32(t.active) != 0 }

// addFollower records the queue of a follower whose replication has started. It must run on the library's main goroutine.
func (t *transfers) addFollower(follower raft.ServerID) {
	if replication := t.replications.MapIndex(reflect.ValueOf(follower)); replication.IsValid() {
		queue := privateField(replication.Elem(), queueField)
		t.queues = append(t.queues, reflect.ValueOf(queue.Interface())) // a copy, which does not retain the replication's state
	}
}

// unblock ends the blocked transfers after the shutdown, so that their goroutines do not leak.
// Ending them earlier would hide an outage that an application has too.
func (t *transfers) unblock() {
	for _, queue := range t.queues {
		for queue.Len() > 0 {
			queue.TryRecv()
		}
	}
}

// privateField returns a field of an addressable struct.
func privateField(of reflect.Value, name string) reflect.Value {
	field := of.FieldByName(name)
	return reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem()
}
