## The web console: operations
