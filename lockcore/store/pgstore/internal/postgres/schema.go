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

// Schema describes a database schema and the SQL files that create it. There are two kinds of file:
//
//	migrations/001_NAME.sql         a migration: older gateways stop working, even if already running
//	migrations/TOPIC/001_NAME.sql   an addition: older gateways ignore it
//
// Each topic is numbered separately and depends only on the migrations. The "migrations" and "additions" tables hold
// one row per applied file.
type Schema struct {
	name       string
	migrations []step
	additions  []step
}

// step is a migration or an addition.
type step struct {
	topic   string // empty for a migration
	version int    // 1-based position within the topic
	sql     string
}

var topicName = regexp.MustCompile(`^[a-z_]+$`)

// NewSchema returns the schema defined by the embedded files. It panics if the numbering has a gap or a topic isn't a
// lowercase word. name is interpolated into SQL without quoting.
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

// readSteps reads a topic's SQL files, or the migrations if topic is empty. It panics unless the files are numbered
// consecutively from 001.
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

// Check returns an error wrapping ErrNewerSchema if the database's schema is too new for this program. The version
// argument is the number of the last migration applied to the database.
func (s Schema) Check(version int) error {
	if version > len(s.migrations) {
		return fmt.Errorf("schema %s has version %d, but this gateway supports up to %d: %w", s.name, version, len(s.migrations), ErrNewerSchema)
	}
	return nil
}
