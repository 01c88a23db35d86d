package deploy

import (
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/project-locks/gateway/configs"
)

// docFiles returns the paths of the files under root that people read or copy settings from.
func docFiles(t *testing.T, root string) (paths []string) {
	t.Helper()
	err := fs.WalkDir(os.DirFS(root), ".", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && path != "." && (strings.HasPrefix(entry.Name(), ".") || entry.Name() == "node_modules") {
			return fs.SkipDir
		}
		if slices.Contains([]string{".md", ".yaml", ".env", ".service", ".example"}, filepath.Ext(path)) || path == "Dockerfile" {
			paths = append(paths, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return paths
}

func TestDocs_MentionOnlyExistingSettings(t *testing.T) {
	known := map[string]bool{}
	for field := range reflect.TypeFor[configs.Settings]().Fields() {
		known[field.Tag.Get("env")] = true
	}
	for _, path := range docFiles(t, "..") {
		for _, name := range regexp.MustCompile(`\bGATEWAY_[A-Z0-9_]*[A-Z0-9]\b`).FindAllString(read(t, path), -1) {
			if !known[name] {
				t.Errorf("%s: unknown setting %s", path, name)
			}
		}
	}
}

var (
	link    = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading = regexp.MustCompile(`(?m)^#+ (.+)$`)
	fenced  = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	notSlug = regexp.MustCompile(`[^\w -]`)
)

// anchors returns the link anchors that GitHub generates for the headings in a Markdown text.
func anchors(text string) (all []string) {
	for _, m := range heading.FindAllStringSubmatch(fenced.ReplaceAllString(text, ""), -1) {
		all = append(all, strings.ReplaceAll(notSlug.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-"))
	}
	return all
}

func TestDocs_HaveNoBrokenLinks(t *testing.T) { checkLinks(t, "..") }

// checkLinks checks that the links in every page under root point to existing files and headings.
func checkLinks(t *testing.T, root string) {
	t.Helper()
	content := func(path string) string {
		text, err := os.ReadFile(filepath.Join(root, path))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}

	for _, page := range docFiles(t, root) {
		if filepath.Ext(page) != ".md" {
			continue
		}
		for _, m := range link.FindAllStringSubmatch(fenced.ReplaceAllString(content(page), ""), -1) {
			path, anchor, _ := strings.Cut(m[1], "#")
			if strings.Contains(path, "://") {
				continue
			}
			target := page
			if path != "" {
				target = filepath.Join(filepath.Dir(page), path)
			}
			if _, err := os.Stat(filepath.Join(root, target)); err != nil {
				t.Errorf("%s: %v", page, err)
			} else if anchor != "" && !slices.Contains(anchors(content(target)), anchor) {
				t.Errorf("%s: %s has no heading #%s", page, target, anchor)
			}
		}
	}
}

// Interactive zsh, the default on macOS, passes a trailing comment to the command as arguments.
func TestDocs_SayWhenCommandsNeedBash(t *testing.T) {
	block := regexp.MustCompile("(?s)```sh\n.*?```")
	comment := regexp.MustCompile(`\s# .*`)

	for _, path := range docFiles(t, "..") {
		page := read(t, path)
		introduction, _, _ := strings.Cut(page, "```sh\n")
		found := comment.FindString(strings.Join(block.FindAllString(page, -1), ""))
		if found != "" && !strings.Contains(introduction, "bash") {
			t.Errorf("%s has the shell comment %q; remove it, or say before the first commands that they need bash", path, found)
		}
	}
}
