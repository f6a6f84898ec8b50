package hashiraft

import (
	"reflect"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// transfers follows the library's leadership transfers. Its API does not say how long one lasts, and cannot end one, so
// two private fields are found by reflection. With a release that has other fields, the methods do nothing.
type transfers struct {
	active *int32 // the library's flag, or nil

	// queues are the channels on which a transfer asks the replication to a follower to catch up. Each holds one
	// request, and a further transfer blocks until replication takes it. If replication ends first, raft v1.7.3 never
	// ends that transfer: the node refuses writes whenever it leads, and two goroutines outlive its shutdown.
	// See https://github.com/hashicorp/raft/issues/696.
	queues []reflect.Value // owned by the library's main goroutine until the shutdown
}

func transfersOf(r *raft.Raft) transfers {
	flag := leaderField(r, "leadershipTransferInProgress")
	if flag.Kind() != reflect.Int32 {
		return transfers{}
	}
	return transfers{active: (*int32)(flag.Addr().UnsafePointer())}
}

// inProgress reports whether the library refuses commands because of a transfer. A blocked one outlasts its future.
func (t *transfers) inProgress() bool { return t.active != nil && atomic.LoadInt32(t.active) != 0 }

// addFollower records the queue of a follower whose replication has started. It must run on the library's main goroutine.
func (t *transfers) addFollower(r *raft.Raft, follower raft.ServerID) {
	replications := leaderField(r, "replState")
	if replications.Kind() != reflect.Map {
		return
	}
	queue := privateField(replications.MapIndex(reflect.ValueOf(follower)), "triggerDeferErrorCh")
	if queue.Kind() == reflect.Chan {
		t.queues = append(t.queues, reflect.ValueOf(queue.Interface())) // a copy, which does not retain the replication's state
	}
}

// unblock ends the blocked transfers after the shutdown, because a remaining goroutine fails a trial in virtual time.
// Ending them earlier would hide an outage that an application has too.
func (t *transfers) unblock() {
	for _, queue := range t.queues {
		for queue.Len() > 0 {
			queue.TryRecv()
		}
	}
}

func leaderField(r *raft.Raft, name string) reflect.Value {
	return privateField(privateField(reflect.ValueOf(r), "leaderState"), name)
}

// privateField returns a field of an addressable struct, or of a pointer to one. It returns the zero Value if there is none.
func privateField(of reflect.Value, name string) reflect.Value {
	of = reflect.Indirect(of)
	if of.Kind() != reflect.Struct {
		return reflect.Value{}
	}
	field := of.FieldByName(name)
	if !field.IsValid() {
		return field
	}
	return reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem()
}
