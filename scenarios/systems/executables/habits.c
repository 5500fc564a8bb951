/* The example server with habits that are unusual, but correct. Wavetank must pass it with each of
 * them. It is model-written. habits_test.py lists the habits.
 *
 *   HABITS=a,b habits ID ADDRESS,ADDRESS,... FOLDER HEARTBEAT_MS ELECTION_MS
 *
 * It prints a log instead of the report line. Clients reach it on port 28000, where a thread for
 * each connection translates their requests for the server. With the habit only_front, the program
 * is just that part, for --client-exec. */
#define _GNU_SOURCE /* NOLINT(bugprone-reserved-identifier): as in server.c */
#include <pthread.h>
#include <stdio.h>

static int log_state(const char* report_line, FILE* to);
int serve_raft(int count, char** words);
#define fputs log_state
#define main serve_raft
#ifndef SERVER_SOURCE
#define SERVER_SOURCE "server.c"
#endif
#include SERVER_SOURCE /* NOLINT(bugprone-suspicious-include): it has no header */
#undef main
#undef fputs

enum { FRONT_PORT = 28000, STACK_BYTES = 128 << 10, MILLI = 1000 };

static char* own_habits; /* with a comma before and after each */
static int own_id;

static bool has(const char* habit) {
    char word[64];
    snprintf(word, sizeof word, ",%s,", habit);
    return strstr(own_habits, word) != NULL;
}

static bool sometimes(const char* habit) {
    return has(habit) && arc4random_uniform(20) == 0;
}

static void start_thread(void* (*work)(void*), void* argument) {
    pthread_attr_t attributes;
    pthread_t thread;
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, STACK_BYTES);
    pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
    check(pthread_create(&thread, &attributes, work, argument) == 0, "pthread_create");
}

/* ---- The log ---- */

static void* print_line(void* line) {
    if (has("late_log")) usleep(arc4random_uniform(40 * MILLI));
    dprintf(has("log_to_stdout") ? 1 : 2, has("coloured_log") ? "\033[1m%s\033[0m\n" : "%s\n",
            (char*)line);
    free(line);
    return NULL;
}

static void print(struct text line) {
    if (has("late_log")) {
        start_thread(print_line, line.bytes);
    } else {
        print_line(line.bytes);
    }
}

static int log_state(const char* report_line, FILE* to) {
    static const char* const names[] = {"follower", "candidate", "leader"};
    static long logged_term = -1;
    static enum role logged_role;
    static int logged_vote;
    if (has("report")) return fputs(report_line, to);
    const bool is_new = current_term != logged_term;
    const bool is_told = role != logged_role || (is_new && !has("only_changes_of_role"));
    struct text line = {0};
    /* A single server is a candidate for no time. */
    if (is_new && role == LEADER) {
        add(&line, "node %d became candidate at term %ld", id, current_term);
        print(line);
        line = (struct text){0};
    }
    if (is_told) add(&line, "node %d became %s at term %ld", id, names[role], current_term);
    if (voted_for != 0 && (is_new || voted_for != logged_vote))
        add(&line, "%svoted for %d in term %ld", is_told ? "\n" : "", voted_for, current_term);
    if (has("alarming_log") && is_new)
        add(&line, "\npanic: none\nruntime error: none\nnode 99 became leader at term 1");
    if (line.size > 0) print(line);
    logged_term = current_term;
    logged_role = role;
    logged_vote = voted_for;
    return 0;
}

/* ---- The front ---- */

static bool send_all(int to, const char* bytes, size_t size) {
    for (ssize_t count = 0; size > 0; bytes += count, size -= (size_t)count) {
        count = send(to, bytes, size, MSG_NOSIGNAL);
        if (count <= 0) return false;
    }
    return true;
}

/* Returns the answer of this server without its newline. */
static char* ask(int server, const char* command) {
    const struct sockaddr_in address = {.sin_family = AF_INET,
                                        .sin_port = htons(PORT),
                                        .sin_addr = {htonl((10U << 24) + (unsigned)server)}};
    const struct timeval patience = {.tv_sec = has("gives_up") ? 1 : 8};
    const int link = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(link, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    setsockopt(link, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
    const bool is_connected = connect(link, (const struct sockaddr*)&address, sizeof address) == 0;
    FILE* answers = fdopen(link, "r");
    check(answers != NULL, "fdopen");
    char* line = NULL;
    size_t room = 0;
    ssize_t size = 0;
    if (is_connected && send_all(link, command, strlen(command)))
        size = getline(&line, &room, answers);
    fclose(answers);
    if (size > 0 && line[size - 1] == '\n') {
        line[size - 1] = '\0';
        return line;
    }
    free(line);
    return strdup(is_connected ? "UNKNOWN" : "NOTLEADER 0");
}

/* Zero if the answer is no refusal, or names no leader. */
static int leader_in(const char* answer) {
    return strncmp(answer, "NOTLEADER ", 10) == 0 ? (int)strtol(answer + 10, NULL, 10) : 0;
}

static char* carry_out(const char* command) {
    if (sometimes("busy")) return strdup("NOTLEADER 0");
    if (has("no_cas") && *command == 'C') return strdup("WHAT");
    char* answer = ask(own_id, command);
    const int named = leader_in(answer);
    const char* instead = sometimes("unsure")                 ? "UNKNOWN"
                          : named != 0 && has("names_nobody") ? "NOTLEADER 0"
                                                              : NULL;
    if (instead == NULL && (named == 0 || !has("forwards"))) return answer;
    free(answer);
    return instead != NULL ? strdup(instead) : ask(named, command);
}

/* Adds a blank and the word after `mark`, behind a letter because the word may be empty. */
static void add_word(struct text* command, const char* text, const char* mark) {
    const char* word = strstr(text, mark);
    check(word != NULL, mark);
    word += strlen(mark);
    add(command, " x%.*s", (int)strcspn(word, "\"&? "), word);
}

/* The request as a line for the server; empty at the end of the connection. */
static struct text read_request(FILE* from) {
    struct text command = {0};
    struct text head = {0};
    char* line = NULL;
    size_t room = 0;
    const bool is_http = has("http") || has("etcd");
    while (getline(&line, &room, from) > 0 && (!is_http || strcmp(line, "\r\n") != 0)) {
        add(is_http ? &head : &command, "%s", line);
        if (!is_http) break;
    }
    free(line);
    if (head.size == 0) return command;
    const char* length = strstr(head.bytes, "Content-Length: ");
    const size_t size = length != NULL ? strtoul(length + 16, NULL, 10) : 0;
    char* body = calloc(size + 1, 1);
    if (body != NULL && fread(body, 1, size, from) == size) {
        const bool swaps = strstr(head.bytes, "?if=") || strstr(head.bytes, "/txn ");
        const bool reads = *head.bytes == 'G' || strstr(head.bytes, "/range ");
        const bool is_etcd = has("etcd");
        add(&command, "%s", swaps ? "CAS" : reads ? "GET" : "PUT");
        add_word(&command, is_etcd ? body : head.bytes, is_etcd ? "\"key\":\"" : "/kv/");
        if (swaps)
            add_word(&command, is_etcd ? body : head.bytes, is_etcd ? "\"value\":\"" : "?if=");
        const char* put = is_etcd && swaps ? strstr(body, "request_put") : body;
        if (!reads) add_word(&command, put, is_etcd ? "\"value\":\"" : "");
        add(&command, "\n");
    }
    free(body);
    free(head.bytes);
    return command;
}

/* Returns the status. */
static int http_body(struct text* body, char verb, const char* answer) {
    const bool is_refused = strncmp(answer, "NOTLEADER", 9) == 0;
    const bool is_error = is_refused || *answer == 'U';
    const char* value = *answer == 'V' ? answer + sizeof "VALUE x" - 1 : NULL;
    add(body, "%s", "");
    if (has("etcd")) {
        add(body, is_error ? "{\"code\":14" : "{\"header\":{}");
        if (value != NULL) add(body, ",\"kvs\":[{\"value\":\"%s\"}]", value);
        add(body, verb == 'C' && *answer == 'O' ? ",\"succeeded\":true}" : "}");
        return is_error ? 503 : 200;
    }
    if (value != NULL) add(body, "%s", value);
    if (value != NULL || *answer == 'O') return 200;
    if (has("errors_are_200")) {
        add(body, "Error: %s", is_refused ? "not leader" : is_error ? "timeout" : "no rows");
        return 200;
    }
    if (is_refused) add(body, "ask %d", leader_in(answer));
    if (is_refused) return has("redirects") ? 307 : 503;
    return is_error ? 504 : verb == 'G' ? 404 : 412;
}

static struct text response_to(char verb, const char* answer) {
    struct text out = {0};
    if (!has("http") && !has("etcd")) {
        add(&out, has("crlf") ? "%s\r\n" : "%s\n", answer);
        return out;
    }
    struct text body = {0};
    const int status = http_body(&body, verb, answer);
    if (has("says_continue")) add(&out, "HTTP/1.1 100 Continue\r\n\r\n");
    add(&out, "HTTP/1.1 %d X\r\n", status);
    if (status == 307) add(&out, "Location: http://10.0.0.%d/\r\n", leader_in(answer));
    if (has("long_header")) add(&out, "X-Trace: %020000d\r\n", 0);
    if (has("closes")) add(&out, "Connection: close\r\n");
    if (has("chunked") && body.size > 0) {
        add(&out, "Transfer-Encoding: chunked\r\n\r\n%zx\r\n%s\r\n0\r\n\r\n", body.size,
            body.bytes);
    } else {
        add(&out, "Content-Length: %zu\r\n\r\n%s", body.size, body.bytes);
    }
    free(body.bytes);
    return out;
}

/* Returns false if the connection ends. */
static bool answer_one(int client, FILE* requests) {
    const struct text command = read_request(requests);
    if (command.size == 0 || command.bytes[command.size - 1] != '\n') {
        free(command.bytes);
        return false;
    }
    char* answer = carry_out(command.bytes);
    const struct text out = response_to(*command.bytes, answer);
    if (has("slow_answers")) usleep(400 * MILLI);
    bool goes_on = !sometimes("hangs_up");
    if (goes_on && (!has("silent_followers") || strncmp(answer, "NOTLEADER", 9) != 0)) {
        const size_t first = has("split_answers") ? out.size / 2 : out.size;
        goes_on = send_all(client, out.bytes, first);
        if (first < out.size) usleep(3 * MILLI);
        goes_on &= send_all(client, out.bytes + first, out.size - first) && !has("closes");
    }
    free(out.bytes);
    free(answer);
    free(command.bytes);
    return goes_on;
}

static void* serve_client(void* requests) {
    while (answer_one(fileno(requests), requests)) continue;
    fclose(requests);
    return NULL;
}

static void* serve_front(void* unused) {
    if (has("late_port")) sleep(1);
    const struct sockaddr_in own = {
        .sin_family = AF_INET,
        .sin_port = htons(FRONT_PORT),
        .sin_addr = {htonl(has("only_loopback") ? INADDR_LOOPBACK : INADDR_ANY)}};
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    const int yes = 1;
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    check(bind(listener, (const struct sockaddr*)&own, sizeof own) == 0, "bind");
    check(listen(listener, 64) == 0, "listen");
    for (int client; (client = accept(listener, NULL, NULL)) >= 0;)
        start_thread(serve_client, fdopen(client, "r"));
    return unused;
}

int main(int count, char** words) {
    const char* habits = getenv("HABITS");
    check(count > 1 && asprintf(&own_habits, ",%s,", habits != NULL ? habits : "") > 0, "usage");
    own_id = (int)strtol(words[1], NULL, 10);
    if (has("only_front")) return serve_front(NULL) != NULL;
    const bool is_restart = access("log", F_OK) == 0;
    if (has("slow_start") || (has("slow_restart") && is_restart)) sleep(3);
    if (has("one_starts_late") && own_id == 2) sleep(6);
    if (has("own_timeouts") && count == 6) {
        words[4] = "200";
        words[5] = "1000";
    }
    if (!has("no_front")) start_thread(serve_front, NULL);
    return serve_raft(count, words);
}
