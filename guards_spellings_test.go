package gateway_test

import (
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/adaptor"
	"github.com/gofiber/fiber/v2/middleware/cors"
	"github.com/gofiber/fiber/v2/middleware/filesystem"
	"github.com/gofiber/fiber/v2/middleware/skip"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
)

// privateDirs have names with characters that clients can escape in different ways.
var privateDirs = []string{"members", "my-files", "~ann"}

// siteDir returns a directory with public files, and a report.txt with the content "private" in each of privateDirs.
func siteDir(t *testing.T) string {
	dir := t.TempDir()
	for _, name := range privateDirs {
		must(t, os.Mkdir(filepath.Join(dir, name), 0o700))
		must(t, os.WriteFile(filepath.Join(dir, name, "report.txt"), []byte("private"), 0o600))
	}
	for _, name := range []string{"a b.txt", "~bob"} {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte("public"), 0o600))
	}
	return dir
}

// fetch passes a GET request to an app without a listener, and returns the response's status and body.
func fetch(app *fiber.App, target, key string) (status int, body string) {
	var c fasthttp.RequestCtx
	c.Init(new(fasthttp.Request), nil, silent{})
	c.Request.Header.SetHost("app")
	c.Request.SetRequestURI(target)
	if key != "" {
		c.Request.Header.Set("Authorization", "Bearer "+key)
	}

	app.Handler()(&c)
	return c.Response.StatusCode(), string(c.Response.Body())
}

func never(*fiber.Ctx) bool { return false }

func passOn(c *fiber.Ctx) error { return c.Next() }

// guardInstallers are ways to put a guard in front of prefix/report.txt.
var guardInstallers = map[string]func(app *fiber.App, prefix string, guard fiber.Handler){
	"Use":      func(app *fiber.App, prefix string, guard fiber.Handler) { app.Use(prefix, guard) },
	"Group":    func(app *fiber.App, prefix string, guard fiber.Handler) { app.Group(prefix, passOn, guard, passOn) },
	"skip.New": func(app *fiber.App, prefix string, guard fiber.Handler) { app.Use(prefix, skip.New(guard, never)) },
	"not last": func(app *fiber.App, prefix string, guard fiber.Handler) { app.Get(prefix+"/*", guard, passOn) },
	"with a parameter": func(app *fiber.App, prefix string, guard fiber.Handler) {
		app.Get(prefix+"/:file", guard, passOn)
	},
	"on one file": func(app *fiber.App, prefix string, guard fiber.Handler) {
		app.Get(prefix+"/report.txt", guard, passOn)
	},
	"closure": func(app *fiber.App, prefix string, guard fiber.Handler) {
		app.Use(prefix, func(c *fiber.Ctx) error { return guard(c) })
	},
	"sub-app": func(app *fiber.App, prefix string, guard fiber.Handler) {
		sub := fiber.New()
		sub.Use(skip.New(guard, never))
		app.Mount(prefix, sub)
	},
	"late": func(app *fiber.App, prefix string, guard fiber.Handler) {
		fetch(app, "/", "")
		app.Use(prefix, guard)
	},
	byOwnComparison: func(app *fiber.App, prefix string, guard fiber.Handler) {
		app.Use(skip.New(guard, func(c *fiber.Ctx) bool { return !strings.HasPrefix(strings.ToLower(c.Path()), prefix) }))
	},
}

// byOwnComparison is the guard whose path isn't in the app's routes.
const byOwnComparison = "own comparison"

// fileServers are ways to serve dir under mount.
var fileServers = map[string]func(app *fiber.App, mount, dir string){
	"Static": func(app *fiber.App, mount, dir string) { app.Static(mount, dir) },
	"filesystem": func(app *fiber.App, mount, dir string) {
		app.Use(mount, filesystem.New(filesystem.Config{Root: http.Dir(dir)}))
	},
	wrappedFilesystem: func(app *fiber.App, mount, dir string) {
		app.Use(mount, skip.New(filesystem.New(filesystem.Config{Root: http.Dir(dir)}), never))
	},
	"SendFile": func(app *fiber.App, mount, dir string) {
		app.Get(mount+"/*", func(c *fiber.Ctx) error { return c.SendFile(dir + "/" + c.Params("*")) })
	},
	"SendFile after unescaping": func(app *fiber.App, mount, dir string) {
		app.Get(mount+"/*", func(c *fiber.Ctx) error {
			name, err := url.PathUnescape(c.Params("*"))
			if err != nil {
				return fiber.ErrBadRequest
			}
			return c.SendFile(filepath.Join(dir, name))
		})
	},
	"net/http": func(app *fiber.App, mount, dir string) {
		app.Use(mount, adaptor.HTTPHandler(http.StripPrefix(mount, http.FileServer(http.Dir(dir)))))
	},
}

const wrappedFilesystem = "wrapped filesystem"

// spellingsOf returns targets that a file server under mount might read as mount/name/report.txt.
func spellingsOf(mount, name string) (targets []string) {
	names := []string{name, strings.ToUpper(name)}
	for i := range 3 {
		escaped := fmt.Sprintf("%s%%%02x%s", name[:i], name[i], name[i+1:])
		names = append(names, escaped, strings.Replace(escaped, "%", "%25", 1))
	}

	for _, name := range names {
		targets = append(targets, mount+"/"+name+"/report.txt", "http://app"+mount+"/"+name+"/report.txt")
	}
	if name != "members" { // the other spellings don't depend on the name
		return targets
	}

	for _, slash := range []string{
		"", "//", "/./", "/x/../", "/../", "/%2e/", "/x/%2E%2e/", "/x/.%2e/", "%2f", "%2F", "/%2f", "%252f", "/%252f", "/x%2f..%2f", "/x%252f..%252f",
		`\`, `/\`, "%5c", "/;/", "/#/../", "/%3f/../",
	} {
		targets = append(targets, mount+slash+name+"/report.txt", mount+"/"+name+slash+"report.txt", slash+mount+"/"+name+"/report.txt")
	}
	for _, file := range []string{"report%2etxt", "%72eport.txt", "report.txt/", "report.txt/.", "report.txt%2f", "report.txt%3f", "report.txt%23", "report.txt#"} {
		targets = append(targets, mount+"/"+name+"/"+file)
	}
	return append(targets, strings.ToUpper(mount)+"/"+name+"/report.txt", strings.TrimPrefix(mount+"/"+name+"/report.txt", "/"))
}

// isBlindSpot reports whether the app alone knows both sides of a comparison, as docs/reference/paths.md describes.
func isBlindSpot(install, server, mount, name, target string) bool {
	if install != byOwnComparison {
		return false
	}
	splitsMount := server == wrappedFilesystem && mount != "" && !strings.HasPrefix(target, mount+"/")
	return name == "~ann" || splitsMount
}

func TestGuard_NoSpellingGetsAroundItHoweverItIsInstalled(t *testing.T) {
	t.Parallel()
	dir := siteDir(t)
	configs := map[string]fiber.Config{"default": {}, "strict": {CaseSensitive: true, StrictRouting: true}, "unescaped": {UnescapePath: true}}
	entries := map[string]func(*site, *fiber.App){
		"Protect": func(s *site, app *fiber.App) { s.Protect(app) },
		"Handler": func(s *site, app *fiber.App) { app.Use(s.Handler()) },
	}

	for entry, addEntry := range entries {
		for install, addGuard := range guardInstallers {
			t.Run(entry+"/"+install, func(t *testing.T) {
				t.Parallel()
				s := newSite(t, "default: {requests_per_minute: 100000}\n"+allOpen)
				key := s.Key(auth.Grant{})

				for server, addServer := range fileServers {
					for configName, config := range configs {
						for _, mount := range []string{"", "/files"} {
							app := newApp(config)
							addEntry(s, app)
							for _, name := range privateDirs {
								addGuard(app, mount+"/"+name, s.Guard())
							}
							addServer(app, mount, dir)

							setup := fmt.Sprintf("%s at %q with %s routing", server, mount, configName)
							wantFilesServed(t, app, setup, mount, key)
							for _, name := range privateDirs {
								for _, target := range spellingsOf(mount, name) {
									if _, body := fetch(app, target, ""); body == "private" && !isBlindSpot(install, server, mount, name, target) {
										t.Errorf("%s: GET %s without a key: got the private file, want a refusal", setup, target)
									}
								}
							}
						}
					}
				}
			})
		}
	}
}

// wantFilesServed checks that ordinary requests for the files of siteDir work.
func wantFilesServed(t *testing.T, app *fiber.App, setup, mount, key string) {
	t.Helper()
	if status, body := fetch(app, mount+"/members/report.txt", key); body != "private" {
		t.Errorf("%s: GET the private file with a key: got %d %s, want the file", setup, status, body)
	}

	decodes := !strings.Contains(setup, "filesystem") || app.Config().UnescapePath
	for target, needsDecoding := range map[string]bool{"/~bob": false, "/%7Ebob": true, "/a%20b.txt": true} {
		if status, body := fetch(app, mount+target, ""); body != "public" && (decodes || !needsDecoding) {
			t.Errorf("%s: GET %s: got %d %s, want the public file", setup, mount+target, status, body)
		}
	}
}

func TestGuard_OnlyAmbiguousPathsAreRefused(t *testing.T) {
	t.Parallel()
	eachEntry(t, fiber.Config{}, func(t *testing.T, s *site, app *fiber.App) {
		app.Use("*", cors.New())
		app.Use("/members", skip.New(s.Guard(), never))
		app.Static("/", siteDir(t))
		app.Get("/packages/:name/:version", sendOK)
		app.Group("/packages", passOn).Get("/:name", sendOK)
		app.Get("/repos/:id/files/*", sendOK)
		app.Get("/mux/:id", adaptor.HTTPHandlerFunc(func(http.ResponseWriter, *http.Request) {}))
		app.Get("/swagger*", adaptor.HTTPHandlerFunc(func(http.ResponseWriter, *http.Request) {}))
		app.Get("/api/:name", sendOK)
		app.Use("/api", passOn)
		app.Get("/api-docs", sendOK)
		app.Get("/unfinished", nil) // Fiber panics only if it's requested
		app.Use(func(c *fiber.Ctx) error { return c.SendStatus(http.StatusNotFound) })
		s.url = serveApp(t, app)

		for path, want := range map[string]int{
			"/a%20b.txt": 200, "/%7Ebob": 200, "/api-docs": 200, "/packages/a/": 200, "/packages/a?next=//b/../%61": 200,
			"/packages/a%2Fb": 200, "/packages/%2Fetc": 200, "/packages/https%3A%2F%2Fa.test%2F": 200, "/packages/a%2Eb": 200,
			"/packages/home%5Cann": 200, "/packages/100%25": 200, "/packages/%C3%BC": 200, "/packages/...": 200,
			"/repos/a%2Fb/files/c/d": 200, "/mux/a%2Fb": 200, "/swagger.json": 200, "/.well-known/a": 404, "/missing%20page": 404,

			"//a": 400, "/a//b": 400, "/a/./b": 400, "/a/..": 400, `/a\b`: 400, "/%61": 400, "/%31": 400, "/a%2Fb": 400,
			"/packages/%61": 400, "/packages/%2561": 400, "/packages/..%2Fa": 400, "/repos/a/files/c%2Fd": 400,
		} {
			s.want(want, "GET "+path, "")
		}
		s.want(http.StatusNoContent, "OPTIONS /packages/a%2Fb", "", "Origin", "http://app.test", "Access-Control-Request-Method", "GET")
		s.want(http.StatusOK, "GET /locks/%61", s.Key(auth.Grant{}))
	})
}

func TestGuard_TrailingSlashesWithStrictRouting(t *testing.T) {
	t.Parallel()
	eachEntry(t, fiber.Config{StrictRouting: true}, func(t *testing.T, s *site, app *fiber.App) {
		dir := membersDir(t)
		must(t, os.WriteFile(filepath.Join(dir, "members", "index.html"), []byte("private"), 0o600))
		app.Use("/members/", s.Guard())
		app.Static("/", dir)
		app.Get("/docs/:version", sendOK)
		app.Get("/docs/:version/", sendOK)
		s.url = serveApp(t, app)

		for path, want := range map[string]int{"/members/": 401, "/members": 404, "/docs/v1.2": 200, "/docs/v1.2/": 200} {
			s.want(want, "GET "+path, "")
		}
		s.want(http.StatusOK, "GET /members/", s.Key(auth.Grant{}))
	})
}

func TestGuard_AppWithoutOneAcceptsAnySpelling(t *testing.T) {
	t.Parallel()
	eachEntry(t, fiber.Config{}, func(t *testing.T, s *site, app *fiber.App) {
		app.Use("/members", passOn)
		app.Static("/", siteDir(t))
		s.url = serveApp(t, app)

		for _, path := range []string{"//members/report.txt", "/%6dembers/report.txt", "/members%2Freport.txt", "/x/../members/report.txt"} {
			s.want(http.StatusOK, "GET "+path, "")
		}
	})
}
