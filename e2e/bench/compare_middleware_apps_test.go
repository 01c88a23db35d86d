package bench

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/gofiber/fiber/v2/middleware/limiter"
	"github.com/gofiber/fiber/v2/middleware/logger"
	"github.com/gofiber/fiber/v2/middleware/requestid"
	"github.com/golang-jwt/jwt/v5"
	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/lockcore/store/redisstore"
)

// The middleware stacks that TestCompareMiddleware measures.
const (
	stackProtect = "Protect"
	stackFiber   = "Fiber's limiter" // golang-jwt with Fiber's requestid, logger and limiter
	stackScript  = "INCR script"     // golang-jwt, one Redis script and a slog line
)

// serveApp runs the app that the variables from startApp describe.
func serveApp(stack string) error {
	logFile, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		return err
	}

	app := fiber.New(fiber.Config{DisableStartupMessage: true})
	if stack == stackProtect {
		err = addProtect(app, logFile)
	} else {
		err = addRival(app, stack, logFile)
	}
	if err != nil {
		return err
	}

	app.Get("/", func(c *fiber.Ctx) error { return c.SendString("Hello") })
	return app.Listen(os.Getenv("APP_ADDR"))
}

func addProtect(app *fiber.App, logFile io.Writer) error {
	g, err := gateway.New(gateway.Config{
		Store: redisstore.At(redisstore.Config{URL: os.Getenv("APP_REDIS")}), Secret: os.Getenv("APP_SECRET"),
		PolicyFile: os.Getenv("APP_POLICY"), AuditLog: logFile,
	})
	if err != nil {
		return err
	}

	g.Protect(app)
	return nil
}

func addRival(app *fiber.App, stack string, logFile io.Writer) error {
	options, err := redis.ParseURL(os.Getenv("APP_REDIS"))
	limit, limitErr := strconv.Atoi(os.Getenv("APP_LIMIT"))
	if err := errors.Join(err, limitErr); err != nil {
		return err
	}
	client := redis.NewClient(options)

	if stack == stackScript {
		app.Use(checkJWT(), countAndLog(client, limit, logFile))
		return nil
	}

	app.Use(requestid.New())
	app.Use(logger.New(logger.Config{Output: logFile, Format: "${time} ${locals:requestid} ${locals:project} ${ip} ${method} ${path} ${status} ${latency}\n"}))
	app.Use(checkJWT())
	app.Use(limiter.New(limiter.Config{Max: limit, Expiration: time.Minute, KeyGenerator: projectOf, Storage: redisStorage{client: client}}))
	return nil
}

func checkJWT() fiber.Handler {
	secret := []byte(os.Getenv("APP_SECRET"))
	parser := jwt.NewParser(jwt.WithValidMethods([]string{"HS256"}))
	return func(c *fiber.Ctx) error {
		var claims struct {
			jwt.RegisteredClaims
			Project string `json:"project_id"`
		}

		token := strings.TrimPrefix(c.Get(fiber.HeaderAuthorization), "Bearer sk-")
		if _, err := parser.ParseWithClaims(token, &claims, func(*jwt.Token) (any, error) { return secret, nil }); err != nil {
			return fiber.ErrUnauthorized
		}
		c.Locals("project", claims.Project)
		return c.Next()
	}
}

func projectOf(c *fiber.Ctx) string {
	project, _ := c.Locals("project").(string)
	return project
}

func countAndLog(client *redis.Client, limit int, logFile io.Writer) fiber.Handler {
	count := redis.NewScript(`local n = redis.call("INCR", KEYS[1]); if n == 1 then redis.call("EXPIRE", KEYS[1], 60) end; return n`)
	log := slog.New(slog.NewJSONHandler(logFile, nil))
	return func(c *fiber.Ctx) error {
		began := time.Now()
		used, err := count.Run(c.UserContext(), client, []string{projectOf(c)}).Int()
		if err != nil {
			return err
		}
		if used > limit {
			return fiber.ErrTooManyRequests
		}

		err = c.Next()
		log.Info("request", "project", projectOf(c), "client", c.IP(), "method", c.Method(), "path", c.Path(),
			"status", c.Response().StatusCode(), "duration", time.Since(began))
		return err
	}
}

// redisStorage has the two methods that Fiber's limiter calls. Each is one command, as in Fiber's own Redis driver.
type redisStorage struct {
	fiber.Storage
	client *redis.Client
}

func (s redisStorage) Get(key string) ([]byte, error) {
	value, err := s.client.Get(context.Background(), key).Bytes()
	if errors.Is(err, redis.Nil) {
		return nil, nil
	}
	return value, err
}

func (s redisStorage) Set(key string, value []byte, expiry time.Duration) error {
	return s.client.Set(context.Background(), key, value, expiry).Err()
}
