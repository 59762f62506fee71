/*
 * The HTTP client: addresses, texts, signatures, and calls against a scripted server on loopback.
 */
#include <arpa/inet.h>
#include <pthread.h>
#include <stdlib.h>
#include <unistd.h>

#include "net/http/address.h"
#include "net/http/call.h"
#include "net/http/sigv4.h"
#include "unit/lib/host_net.h"
#include "unit/lib/runner.h"

#define SCRIPT_MAX 4
#define OK_HEAD "HTTP/1.1 200 OK\r\nConnection: close\r\n"
#define EMPTY(status) "HTTP/1.1 " status "\r\nConnection: close\r\nContent-Length: 0\r\n"
#define HELLO OK_HEAD "Content-Length: 5\r\nETag: \"e\"\r\n\r\nhello"
#define HANG_UP ""
#define STAY_SILENT "silent"

/* Takes one connection for each of its answers, and records the requests. */
typedef struct Server
{
	const char *answers[SCRIPT_MAX + 1];
	char requests[SCRIPT_MAX][2048];
	char url[64];
	int listener;
	pthread_t thread;
} Server;

static void
read_request(int fd, char *text, size_t room)
{
	size_t n = 0;

	for (ssize_t got = 1; got > 0; n += got > 0 ? (size_t) got : 0)
	{
		const char *end = strstr(text, "\r\n\r\n");
		const char *length = strstr(text, "Content-Length: ");

		if (end != NULL && strlen(end + 4) >= (length == NULL ? 0 : strtoul(length + 16, NULL, 10)))
			return;
		got = read(fd, text + n, room - 1 - n);
	}
}

static void *
serve(void *arg)
{
	Server *s = arg;
	int silent = -1;

	for (int i = 0; s->answers[i] != NULL; i++)
	{
		int fd = accept(s->listener, NULL, NULL);

		if (fd < 0)
			break;
		read_request(fd, s->requests[i], sizeof s->requests[i]);
		if (strcmp(s->answers[i], STAY_SILENT) == 0)
		{
			silent = fd;
			continue;
		}
		(void) send(fd, s->answers[i], strlen(s->answers[i]), MSG_NOSIGNAL);
		close(fd);
	}
	if (silent >= 0)
	{
		char byte;

		(void) recv(silent, &byte, 1, 0);
		close(silent);
	}
	return NULL;
}

static void
stop_server(void *arg)
{
	Server *s = arg;

	if (s->listener < 0)
		return;
	shutdown(s->listener, SHUT_RDWR);
	pthread_join(s->thread, NULL);
	close(s->listener);
	s->listener = -1;
}

static Server *
start_server(Server script)
{
	Server *s = bf_arena_memdup(test_arena(), &script, sizeof script);
	struct sockaddr_in at = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	socklen_t len = sizeof at;

	s->listener = socket(AF_INET, SOCK_STREAM, 0);
	if (s->listener < 0 || bind(s->listener, (struct sockaddr *) &at, len) != 0 ||
		listen(s->listener, 8) != 0 || getsockname(s->listener, (struct sockaddr *) &at, &len) != 0)
		abort();
	(void) snprintf(s->url, sizeof s->url, "http://127.0.0.1:%d/a", ntohs(at.sin_port));
	if (pthread_create(&s->thread, NULL, serve, s) != 0 ||
		!bf_arena_on_cleanup(test_arena(), stop_server, s))
		abort();
	return s;
}

#define SERVER(...) start_server((Server){.answers = {__VA_ARGS__}})

static BfHttpCall
call_of(const Server *s)
{
	return (BfHttpCall){.net = test_net_host(),
						.request = {.url = s->url, .settings = {.bytes_max = 100}},
						.attempts_max = 3};
}

TEST(http_link_local_addresses_are_refused)
{
	static const struct
	{
		const char *address;
		bool refused;
	} cases[] = {
		{"169.254.169.254", true},
		{"169.254.0.0", true},
		{"169.254.255.255", true},
		{"169.253.255.255", false},
		{"169.255.0.0", false},
		{"100.100.100.200", true},
		{"168.63.129.16", true},
		{"127.0.0.1", false},
		{"10.0.0.1", false},
		{"fe80::1", true},
		{"febf::1", true},
		{"fec0::1", false},
		{"fd00:ec2::254", true},
		{"fd20:ce::254", true},
		{"fd00::1", false},
		{"::1", false},
		{"::ffff:169.254.169.254", true},
		{"::169.254.170.2", true},
		{"64:ff9b::169.254.169.254", true},
		{"::ffff:10.0.0.1", false},
		{"2001:db8::a9fe:a9fe", false},
	};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		bool v6 = strchr(cases[i].address, ':') != NULL;
		uint8_t bytes[16];

		REQUIRE(inet_pton(v6 ? AF_INET6 : AF_INET, cases[i].address, bytes) == 1);
		if (bf_http_address_is_refused((BfView){bytes, v6 ? 16 : 4}) != cases[i].refused)
			test_fail(__FILE__, __LINE__, "%s is judged wrongly", cases[i].address);
	}
	EXPECT(bf_http_address_is_refused((BfView){NULL, 0}));
}

TEST(http_texts)
{
	BfHttpRequest r = {0};
	char date[BF_HTTP_DATE_BYTES];
	int64_t us;

	EXPECT_STR(bf_http_encoded(test_arena(), "a/b c+:=%~\xc3\xa4", "/"),
			   "a/b%20c%2B%3A%3D%25~%C3%A4");
	EXPECT_STR(bf_http_decoded(test_arena(), bf_http_text("a+%2b%00%2"), true), "a +%00%2");
	EXPECT(bf_http_url_same_origin("https://A:443/x", "https://a?y"));
	EXPECT(!bf_http_url_same_origin("https://a/x", "http://a/x"));
	EXPECT(!bf_http_url_same_origin("https://a/x", "https://a:444/x"));
	EXPECT(!bf_http_url_same_origin("https://a/x", "https://a@b/x"));
	EXPECT_FAIL(bf_http_set_header(&r, "a", "b\r\nc: d", &test_err), BF_ERR_VALUE, -1);
	EXPECT_FAIL(bf_http_set_header(&r, "a: b", "c", &test_err), BF_ERR_VALUE, -1);
	bf_http_date_text(date, 784111777);
	EXPECT_STR(date, "Sun, 06 Nov 1994 08:49:37 GMT");
	EXPECT(bf_http_date_parse(date, &us) && us == 784111777000000);
	EXPECT(bf_http_date_parse("1994-11-06T09:49:37.25+01:00", &us) && us == 784111777250000);
	EXPECT(!bf_http_date_parse("1994-11-06", &us));
}

static const char *
signature_of(BfHttpRequest r)
{
	static const BfAwsKeys keys = {"AKIAIOSFODNN7EXAMPLE",
								   "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", NULL};

	if (bf_sigv4_sign(test_net_host(), test_arena(), &keys, "s3", "us-east-1", 1369353600000000, &r,
					  &test_err) != BF_OK)
		return test_err.text;
	return strrchr(bf_http_find_header(r.headers, r.n_headers, "authorization"), '=') + 1;
}

/* The expected values are those of the examples in Amazon's manual of S3. */
TEST(http_signature_v4)
{
	EXPECT_STR(
		signature_of((BfHttpRequest){.url = "https://examplebucket.s3.amazonaws.com/test.txt",
									 .n_headers = 1,
									 .headers = {{"Range", " bytes=0-9 "}}}),
		"f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41");
	EXPECT_STR(signature_of((BfHttpRequest){
				   .url = "https://examplebucket.s3.amazonaws.com:443?prefix=%4a&max-keys=2"}),
			   "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7");
	EXPECT_STR(signature_of(
				   (BfHttpRequest){.method = "PUT",
								   .url = "https://examplebucket.s3.amazonaws.com/test%24file.text",
								   .n_headers = 2,
								   .headers = {{"x-amz-storage-class", "REDUCED_REDUNDANCY"},
											   {"Date", "Fri,  24 May 2013 00:00:00 GMT"}},
								   .body = bf_http_text("Welcome to Amazon S3.")}),
			   "98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd");
}

TEST(http_call_retries_and_counts_unknown_outcomes)
{
	Server *s = SERVER(HANG_UP, EMPTY("429 Slow") "\r\n", HELLO);
	BfHttpCall call = call_of(s);

	call.request.method = "PUT";
	call.request.body = bf_http_text("body");
	REQUIRE_OK(bf_http_call(&call, test_arena(), &test_err));
	stop_server(s);
	EXPECT_STR((const char *) call.response.body.ptr, "hello");
	EXPECT_STR(bf_http_header(&call.response, "etag"), "\"e\"");
	EXPECT_EQ(call.n_sent, 3);
	EXPECT_EQ(call.n_unknown, 1);
	EXPECT(strncmp(s->requests[2], "PUT /a HTTP/1.1\r\n", 17) == 0);
	EXPECT(strstr(s->requests[2], "Length: 4\r\n\r\nbody") != NULL);
	EXPECT(strstr(s->requests[2], "Content-Type") == NULL);
}

TEST(http_call_bounds_the_body)
{
	Server *s = SERVER(HELLO, HELLO, OK_HEAD "Content-Length: 5\r\n\r\nhe");
	BfHttpCall call = call_of(s);

	call.request.range_first = 1;
	call.request.range_len = 3;
	REQUIRE_OK(bf_http_call(&call, test_arena(), &test_err));
	EXPECT_STR((const char *) call.response.body.ptr, "ell");
	call = call_of(s);
	call.request.settings.bytes_max = 4;
	EXPECT_FAIL(bf_http_call(&call, test_arena(), &test_err), BF_ERR_LIMIT, -1);
	call = call_of(s);
	call.attempts_max = 1;
	EXPECT_FAIL(bf_http_call(&call, test_arena(), &test_err), BF_ERR_IO, -1);
}

static BfStatus
add_secret(BfHttpCall *call, BfArena *a, BfHttpRequest *attempt, BfError *err)
{
	(void) call, (void) a;
	return bf_http_set_header(attempt, "X-Signed", "secret", err);
}

static BfStatus
follow_anywhere(BfHttpCall *call, BfHttpVerdict *verdict, BfError *err)
{
	(void) err;
	*verdict = call->response.location != NULL ? BF_HTTP_FOLLOW : *verdict;
	return BF_OK;
}

TEST(http_credentials_follow_no_redirect_to_another_origin)
{
	Server *other = SERVER(HELLO);
	const char *away =
		bf_arena_printf(test_arena(), EMPTY("307 Go") "Location: %s\r\n\r\n", other->url);
	Server *s = SERVER(EMPTY("302 Go") "Location: /b\r\n\r\n", away, away);
	BfHttpCall first = call_of(s);
	BfHttpCall call;

	first.authorize = add_secret;
	first.request.settings.token = "secret";
	REQUIRE_OK(bf_http_set_header(&first.request, "X-Extra", "secret", &test_err));
	call = first;
	REQUIRE_OK(bf_http_call(&call, test_arena(), &test_err));
	EXPECT_EQ(call.response.status, 307);
	call = first;
	call.judge = follow_anywhere;
	REQUIRE_OK(bf_http_call(&call, test_arena(), &test_err));
	EXPECT_EQ(call.response.status, 200);
	stop_server(s);
	stop_server(other);
	EXPECT(strstr(s->requests[1], "GET /b ") != NULL && strstr(s->requests[1], "X-Signed") != NULL);
	EXPECT(strstr(other->requests[0], "secret") == NULL);
}

TEST(http_call_repeats_a_slow_request)
{
	BfHttpCall call = call_of(SERVER(STAY_SILENT, HELLO));

	call.repeat_ms = 20;
	REQUIRE_OK(bf_http_call(&call, test_arena(), &test_err));
	EXPECT_EQ(call.response.status, 200);
	EXPECT_EQ(call.n_sent, 2);
}

static int64_t
retry_after_of(const char *value)
{
	BfHttpCall call = call_of(SERVER(bf_arena_printf(
		test_arena(), "HTTP/1.1 200 OK\r\nretry-after: %s\r\nConnection: close\r\n\r\n", value)));

	return bf_http_call(&call, test_arena(), &test_err) == BF_OK ? call.response.retry_after_s : -1;
}

TEST(http_retry_after_has_seconds_or_a_date)
{
	char date[BF_HTTP_DATE_BYTES];
	int64_t seconds;

	EXPECT_EQ(retry_after_of("120"), 120);
	EXPECT_EQ(retry_after_of("99999999999999999999"), INT32_MAX);
	EXPECT_EQ(retry_after_of("-5"), 0);
	EXPECT_EQ(retry_after_of("soon"), 0);
	EXPECT_EQ(retry_after_of("Sun, 06 Nov 1994 08:49:37 GMT"), 0);
	bf_http_date_text(date, test_host()->now_us(test_host()) / 1000000 + 1000);
	seconds = retry_after_of(date);
	EXPECT(seconds > 900 && seconds <= 1000);
}
