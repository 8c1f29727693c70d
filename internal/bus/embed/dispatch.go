package embed

import (
	"cmp"
	"reflect"
	"slices"
	"strconv"

	"github.com/nats-io/nats-server/v2/server"
)

// The server subscribes to JetStream's API each time that it opens its stores, and never unsubscribes. After a full disk it would handle each
// request twice, and send two snapshots of a stream into one inbox. It exports no way to end such a subscription.

// dropOldDispatchers removes those subscriptions, except the newest one.
func dropOldDispatchers(system *server.Account) {
	list, all := dispatchers(system)
	for _, sub := range all[:max(len(all)-1, 0)] {
		reflect.ValueOf(list.Remove).Call([]reflect.Value{reflect.NewAt(sub.Type(), sub.Addr().UnsafePointer())})
	}
}

// dispatchers returns those subscriptions, the oldest first, and the list that has them.
func dispatchers(system *server.Account) (list *server.Sublist, all []reflect.Value) {
	field := privateField[*server.Sublist](system, "sl")
	if field == nil {
		return nil, nil
	}
	list = *field
	subs := reflect.ValueOf(list.Match(server.JSApiAccountInfo)).Elem().FieldByName("psubs")
	for i := range subs.Len() {
		sub := subs.Index(i).Elem()
		isOwn := sub.FieldByName("client").Elem().FieldByName("kind").Int() == server.SYSTEM
		if isOwn && string(sub.FieldByName("subject").Bytes()) == server.JSApiPrefix+".>" {
			all = append(all, sub)
		}
	}
	slices.SortFunc(all, func(a, b reflect.Value) int { return cmp.Compare(subscriptionNumber(a), subscriptionNumber(b)) })
	return list, all
}

func subscriptionNumber(sub reflect.Value) int {
	n, _ := strconv.Atoi(string(sub.FieldByName("sid").Bytes())) // The server counts its own subscriptions.
	return n
}
