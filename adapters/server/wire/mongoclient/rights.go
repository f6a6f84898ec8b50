package mongoclient

import (
	"context"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
)

// rights are the privileges of the user, as connectionStatus reports them. Reading them first keeps nines from
// creating what it cannot remove, and keeps refused commands out of the audit log.
type rights struct {
	Users      []bson.Raw  `bson:"authenticatedUsers"` // none if the server needs no login
	Privileges []privilege `bson:"authenticatedUserPrivileges"`
}

type privilege struct {
	Resource resource `bson:"resource"`
	Actions  []string `bson:"actions"`
}

// A resource is what a privilege applies to. An empty name stands for every database or collection.
type resource struct {
	Any        bool    `bson:"anyResource"`
	Cluster    bool    `bson:"cluster"`
	Database   *string `bson:"db"`
	Collection *string `bson:"collection"`
}

func (s *cluster) rightsOf(ctx context.Context, c *mongo.Client) (*rights, error) {
	if r := s.rights.Load(); r != nil {
		return r, nil
	}
	var status struct {
		Rights rights `bson:"authInfo"`
	}
	err := run(ctx, c, "admin", "connectionStatus", 1, bson.E{Key: "showPrivileges", Value: true}).Decode(&status)
	if err != nil {
		return nil, err
	}
	s.rights.Store(&status.Rights)
	return &status.Rights, nil
}

func (r *rights) allow(action string, covers func(resource) bool) bool {
	return len(r.Users) == 0 || slices.ContainsFunc(r.Privileges, func(p privilege) bool {
		granted := slices.Contains(p.Actions, action) || slices.Contains(p.Actions, "anyAction")
		return granted && (p.Resource.Any || covers(p.Resource))
	})
}

func (r *rights) onCluster(action string) bool {
	return r.allow(action, func(on resource) bool { return on.Cluster })
}

// onSystemCollection reports whether the user may perform an action on a collection that no privilege on its database covers.
func (r *rights) onSystemCollection(db, name, action string) bool {
	return r.allow(action, func(on resource) bool {
		return on.Database != nil && on.Collection != nil && (*on.Database == db || *on.Database == "") && *on.Collection == name
	})
}

// onDatabase reports whether the user may perform all actions on every collection of an ordinary database.
func (r *rights) onDatabase(db string, actions ...string) bool {
	covers := func(on resource) bool {
		if on.Database == nil || on.Collection == nil {
			return false
		}
		return *on.Collection == "" && (*on.Database == "" || *on.Database == db)
	}
	return !slices.ContainsFunc(actions, func(action string) bool { return !r.allow(action, covers) })
}

// ownDatabase returns a database that belongs to nines, in which the user may keep a table and perform the further
// actions, or "". It prefers a new one with the table's name, which nothing else can be using.
func (r *rights) ownDatabase(table string, further ...string) string {
	actions := append([]string{"find", "insert", "update", "listCollections", "dropCollection"}, further...)
	switch {
	case r.onDatabase(table, actions...) && r.onDatabase(table, "dropDatabase"):
		return table
	case r.onDatabase(Database, actions...):
		return Database
	}
	return ""
}
