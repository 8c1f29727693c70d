package embed

import (
	"reflect"
	"sync"

	"github.com/nats-io/nats-server/v2/server"
)

// keepLocal stops the server from announcing a new account's subscriptions to the other members. They don't have that account, and would
// log an error for each. What the account imports is announced in the global account, as before.
//
// The server has no option for this. It announces nothing for an account without a map of routed subscriptions, which is how it runs outside
// a cluster. So keepLocal removes that private map. If a later server has other fields, it does nothing, and TestAccountsStayLocal fails.
func keepLocal(account *server.Account) {
	mu := privateField[sync.RWMutex](account, "mu")
	routed := privateField[map[string]int64](account, "rm")
	if mu == nil || routed == nil {
		return
	}
	mu.Lock()
	defer mu.Unlock()
	*routed = nil
}

// privateField returns nil unless the account has a field with this name and type.
func privateField[T any](account *server.Account, name string) *T {
	field := reflect.ValueOf(account).Elem().FieldByName(name)
	if !field.IsValid() || field.Type() != reflect.TypeFor[T]() {
		return nil
	}
	return (*T)(field.Addr().UnsafePointer())
}
