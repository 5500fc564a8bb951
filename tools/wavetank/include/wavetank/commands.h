// For applications of this project, in addition to application.h: all that their own commands may
// need, such as many concurrent clients, and the commands that they may extend. Not installed.
#pragma once

#include "core/service/deployed.h"
#include "core/service/joining/roster_client.h"
#include "tools/cluster/local_cluster.h"
#include "tools/wavetank/base/command_table.h"
#include "tools/wavetank/cluster/backups.h"
#include "tools/wavetank/cluster/commands.h"
