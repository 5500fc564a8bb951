//! The file `vote` has the term and the vote, and is replaced as a whole. The file `log` only grows. Each of
//! its records is a checksum and a message, whose entries replace those behind its index.

use crate::message::{take_number, Entry, Message};
use crate::Status;
use std::io;
use std::path::{Path, PathBuf};
use tokio::fs::{self, File, OpenOptions};
use tokio::io::AsyncWriteExt;

pub struct Storage {
    folder: PathBuf,
    log: File,
}

// FNV-1a.
fn checksum(bytes: &[u8]) -> u64 {
    bytes.iter().fold(0xcbf29ce484222325, |sum, byte| (sum ^ *byte as u64).wrapping_mul(0x100000001b3))
}

async fn sync_folder(folder: &Path) -> io::Result<()> {
    File::open(folder).await?.sync_all().await
}

// tokio reports the error of a write only in `flush`.
async fn write(file: &mut File, bytes: &[u8]) -> io::Result<()> {
    file.write_all(bytes).await?;
    file.flush().await
}

impl Storage {
    pub async fn open(folder: &Path) -> io::Result<(Storage, Status)> {
        fs::create_dir_all(folder).await?;
        let mut status = Status::default();
        match fs::read(folder.join("vote")).await {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            bytes => {
                let saved = Message::decode(&mut &bytes?[..]).expect("the file of the vote is damaged");
                (status.term, status.vote) = (saved.term, saved.from);
            }
        }
        let log = OpenOptions::new().create(true).append(true).open(folder.join("log")).await?;
        let bytes = fs::read(folder.join("log")).await?;
        let (mut rest, mut sound) = (&bytes[..], 0);
        while let (Some(sum), Some(record)) = (take_number(&mut rest), Message::decode(&mut rest)) {
            if sum != checksum(&record.encode()) {
                break;
            }
            status.log.splice(record.index.., record.entries);
            sound = bytes.len() - rest.len();
        }
        log.set_len(sound as u64).await?; // a crash may have torn the last record
        // After a failed sync, Linux may show data that no later sync stores. So it is written again.
        write(&mut OpenOptions::new().write(true).open(folder.join("log")).await?, &bytes[..sound]).await?;
        log.sync_all().await?;
        // A new name is durable when its folder is synced.
        sync_folder(folder).await?;
        sync_folder(&folder.join("..")).await?;
        Ok((Storage { folder: folder.into(), log }, status))
    }

    pub async fn save_vote(&mut self, term: u64, vote: u32) -> io::Result<()> {
        let mut file = File::create(self.folder.join("vote.new")).await?;
        write(&mut file, &Message { term, from: vote, ..Message::default() }.encode()).await?;
        file.sync_data().await?;
        fs::rename(self.folder.join("vote.new"), self.folder.join("vote")).await?;
        sync_folder(&self.folder).await
    }

    /// Replaces the entries behind `index`.
    pub async fn save_entries(&mut self, index: usize, entries: &[Entry]) -> io::Result<()> {
        let record = Message { index, entries: entries.to_vec(), ..Message::default() }.encode();
        write(&mut self.log, &[&checksum(&record).to_le_bytes(), &record[..]].concat()).await?;
        self.log.sync_data().await
    }
}
