# Build the program first: CGO_ENABLED=0 GOOS=linux go build -o kv .
FROM scratch
COPY kv /kv
EXPOSE 7000
ENTRYPOINT ["/kv"]
