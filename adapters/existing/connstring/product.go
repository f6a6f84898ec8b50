package connstring

// Product returns the product of a connection string: redis, mysql, mongodb or postgresql.
func Product(text string) string {
	switch {
	case IsRedis(text):
		return "redis"
	case IsAMQP(text):
		return "amqp"
	case IsMongoDB(text):
		return "mongodb"
	case IsMySQL(text):
		return "mysql"
	}
	return "postgresql"
}
