package postgres

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
)

// ErrNewerSchema means that a later release has migrated the schema.
var ErrNewerSchema = errors.New("a newer gateway has changed the tables: upgrade this gateway")

// Schema is a schema with the SQL files that create it. There are two kinds:
//
//	migrations/001_NAME.sql         a migration: gateways that don't know it refuse to work, even running ones
//	migrations/TOPIC/001_NAME.sql   an addition: gateways that don't know it ignore it
//
// Each topic has its own numbers, and depends only on the migrations. The tables "migrations" and "additions" have a
// row for each file that was applied.
type Schema struct {
	name       string
	migrations []step
	additions  []step
}

// step is a migration or an addition.
type step struct {
	topic   string // empty for a migration
	version int    // number within its topic, from 1
	sql     string
}

var topicName = regexp.MustCompile(`^[a-z_]+$`)

// NewSchema returns the schema that embedded files create. It panics if a number is missing or a topic isn't a
// lower-case word. name is put into SQL without quoting.
func NewSchema(name string, files fs.FS) Schema {
	s := Schema{name: name, migrations: readSteps(files, "")}
	entries, _ := fs.ReadDir(files, "migrations") // the entries are sorted; reading embedded files can't fail
	for _, entry := range entries {
		if !entry.IsDir() {
			continue
		}
		if !topicName.MatchString(entry.Name()) {
			panic(fmt.Sprintf("the topic %q of %s isn't a lower-case word", entry.Name(), name))
		}
		s.additions = append(s.additions, readSteps(files, entry.Name())...)
	}
	return s
}

// readSteps reads the SQL files of a topic, or the migrations if topic is empty. It panics unless their numbers are
// 001, 002 and so on.
func readSteps(files fs.FS, topic string) (steps []step) {
	names, _ := fs.Glob(files, path.Join("migrations", topic, "*.sql")) // the names are sorted
	for i, name := range names {
		var version int
		_, _ = fmt.Sscanf(path.Base(name), "%3d", &version) // version stays 0 if the name has no number
		sql, err := fs.ReadFile(files, name)
		if err != nil || version != i+1 {
			panic(fmt.Sprintf("%s should have the number %03d", name, i+1))
		}
		steps = append(steps, step{topic, version, string(sql)})
	}
	return steps
}

// Check returns an ErrNewerSchema if version, the number of the database's last migration, is higher than this program
// knows.
func (s Schema) Check(version int) error {
	if version > len(s.migrations) {
		return fmt.Errorf("schema %s has version %d, but this gateway supports up to %d: %w", s.name, version, len(s.migrations), ErrNewerSchema)
	}
	return nil
}
